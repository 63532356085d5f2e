using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

// Lab tests mostly wait, so three classes at a time keep two cores busy.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
[assembly: TestFramework("MeshNet.Lab.Tests.LabTestFramework", "MeshNet.Lab.Tests")]

namespace MeshNet.Lab.Tests;

/// <summary>xUnit 2 has no fixture for a whole assembly. This takes the labs of the <see cref="LabPool"/> down when all tests have run.</summary>
public sealed class LabTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) => new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics) : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            using Runner runner = new(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(ITestAssembly assembly, IEnumerable<IXunitTestCase> cases, IMessageSink diagnostics, IMessageSink results, ITestFrameworkExecutionOptions options)
        : XunitTestAssemblyRunner(assembly, cases, diagnostics, results, options), ITestCollectionOrderer
    {
        /// <summary>A long test takes about as long as so many others.</summary>
        private const int LongTestWeight = 30;

        /// <summary>The slowest classes first, so that the run does not end with one of them alone.</summary>
        public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
            .OrderByDescending(collection => TestsIn(collection).Sum(WeightOf))
            .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);

        protected override async Task AfterTestAssemblyStartingAsync()
        {
            await base.AfterTestAssemblyStartingAsync();
            TestCollectionOrderer = this;
        }

        protected override async Task BeforeTestAssemblyFinishedAsync()
        {
            await Aggregator.RunAsync(LabPool.Drain);
            await base.BeforeTestAssemblyFinishedAsync();
        }

        private static int WeightOf(IXunitTestCase test)
        {
            FactAttribute? fact = test.Method.ToRuntimeMethod().GetCustomAttribute<FactAttribute>();
            return fact is LongFactAttribute or LongTheoryAttribute ? LongTestWeight : 1;
        }

        private IEnumerable<IXunitTestCase> TestsIn(ITestCollection collection) =>
            from test in TestCases
            where test.SkipReason is null
            where test.TestMethod.TestClass.TestCollection.UniqueID == collection.UniqueID
            select test;
    }
}
