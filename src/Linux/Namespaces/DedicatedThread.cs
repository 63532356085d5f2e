using System.Runtime.ExceptionServices;

namespace MeshNet.Linux.Namespaces;

/// <summary>Runs a function that changes its network namespace on a throwaway thread, so that no other work runs in the wrong one.</summary>
internal static class DedicatedThread
{
    /// <summary>Enough for a native library's parser; only touched pages use memory.</summary>
    private const int StackBytes = 1024 * 1024;

    public static T Run<T>(Func<T> function)
    {
        T? result = default;
        ExceptionDispatchInfo? failure = null;
        Thread thread = new(Body, StackBytes) { IsBackground = true, Name = "network namespace" };
        // Without the caller's execution context: nothing of it is needed, and copying it costs.
        thread.UnsafeStart();
        thread.Join();
        failure?.Throw();
        return result!;

        void Body()
        {
            try
            {
                result = function();
            }
            catch (Exception exception)
            {
                failure = ExceptionDispatchInfo.Capture(exception);
            }
        }
    }
}
