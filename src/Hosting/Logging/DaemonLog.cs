using Akka.Event;

namespace MeshNet.Hosting.Logging;

/// <summary>The log sink of all actor systems in the process, one line per event. Its level can change at any time.</summary>
public sealed class DaemonLog : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly LogLayout _layout;
    private readonly TextWriter _output;
    private readonly LogLimit _limit = new();
    private readonly Timer _periods;
    private volatile LogLevel _level;

    /// <param name="output">Must write each line atomically, from any thread.</param>
    public DaemonLog(LogLevel level, LogLayout layout, TextWriter output)
    {
        _level = level;
        _layout = layout;
        _output = output;
        _periods = new Timer(_ => EndPeriod(), null, Period, Period);
    }

    /// <summary>The minimum level that is written.</summary>
    public LogLevel Level
    {
        get => _level;
        set => _level = value;
    }

    public static DaemonLog OnStandardError(LogLevel level, LogFormat format = LogFormat.Text) =>
        new(level, LogLayout.OfStandardError(format), Console.Error);

    public void Write(LogEvent logged)
    {
        LogLevel level = LogLevels.Of(logged);
        // Debug lines are not rate-limited.
        if (level >= _level && (level == LogLevel.DebugLevel || _limit.Takes(logged)))
        {
            _output.WriteLine(_layout.Write(logged));
        }
    }

    /// <summary>Logs how many lines were suppressed.</summary>
    public void Dispose()
    {
        _periods.Dispose();
        EndPeriod();
    }

    internal void EndPeriod()
    {
        foreach ((LogEvent last, long count) in _limit.EndPeriod())
        {
            _output.WriteLine(_layout.Write(last, count));
        }
    }
}
