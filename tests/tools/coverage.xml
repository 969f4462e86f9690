<?xml version="1.0" encoding="utf-8"?>
<!-- What coverage.sh measures: the product's assemblies, without generated code. They are instrumented in memory only. -->
<Configuration>
  <CodeCoverage>
    <ModulePaths>
      <Include>
        <ModulePath>.*/(Cluster\.[^/]+|clusterd|clusterd-plugins|clusterctl|cluster-dlmd|lockd)\.dll$</ModulePath>
      </Include>
      <Exclude>
        <ModulePath>.*/Cluster\.([^/]+\.)?(Tests|Simulation|Benchmarks)\.[^/]*dll$</ModulePath>
      </Exclude>
    </ModulePaths>
    <Sources>
      <Exclude>
        <Source>.*/obj/.*</Source>
      </Exclude>
    </Sources>
    <EnableDynamicManagedInstrumentation>True</EnableDynamicManagedInstrumentation>
    <EnableStaticManagedInstrumentation>False</EnableStaticManagedInstrumentation>
    <CollectFromChildProcesses>True</CollectFromChildProcesses>
  </CodeCoverage>
</Configuration>
