# Joins the CycloneDX tool's documents, one for each program, and adds the .NET runtime, which that tool does not report.
# Input: [{name, kind, hash, bom, assets}] from sbom.sh. $digest is a SHA-256 over the programs.
# The wheel depends on nothing, and has neither bom nor assets.

# Analyzers and compilers have the scope "excluded".
def packages: [.bom.components[]? | select(.scope == "required")];

# A restore downloads every runtime pack that the program might need.
def runtime_names:
  (if .kind == "native" then "Microsoft.NETCore.App.Runtime.NativeAOT" else "Microsoft.NETCore.App.Runtime" end),
  ([(.assets.project.frameworks[].frameworkReferences | keys[]), .assets.targets[][].frameworkReferences[]?]
    | select(any(. == "Microsoft.AspNetCore.App")) | "Microsoft.AspNetCore.App.Runtime")
  | . + "." + $runtime;

def runtimes: [
  select(.kind != "wheel")
  | runtime_names as $name
  | (first(.assets.project.frameworks[].downloadDependencies[]? | select(.name == $name))
      // error("the restore of \(.name) names no \($name)"))
  | (.version | ltrimstr("[") | split(",")[0]) as $number
  | "pkg:nuget/\($name)@\($number)" as $purl
  | {type: "framework", "bom-ref": $purl, $name, version: $number, scope: "required", licenses: [{license: {id: "MIT"}}], $purl}
];

def own($name; $type):
  {$type, "bom-ref": $name, $name, $version, licenses: [{license: {id: "Apache-2.0"}}]};

def edges:
  [packages[]."bom-ref"] as $inside
  | {ref: .name, dependsOn: ($inside + [runtimes[]."bom-ref"])},
    (.bom.dependencies[]? | select(.ref | IN($inside[])) | {ref, dependsOn: [.dependsOn[]? | select(IN($inside[]))]});

sort_by(.name) | {
  bomFormat: "CycloneDX",
  specVersion: "1.6",
  serialNumber: ($digest | "urn:uuid:\(.[0:8])-\(.[8:12])-8\(.[13:16])-8\(.[17:20])-\(.[20:32])"),
  version: 1,
  metadata: {timestamp: ($time | todate), tools: .[0].bom.metadata.tools, component: own("cluster"; "application")},
  components: (
    map(own(.name; if .kind == "wheel" then "library" else "application" end) + {hashes: [{alg: "SHA-256", content: .hash}]})
    + (map(runtimes[], packages[]) | unique_by(."bom-ref"))),
  dependencies: (
    [{ref: "cluster", dependsOn: map(.name)}]
    + (map(edges) | group_by(.ref) | map({ref: .[0].ref, dependsOn: (map(.dependsOn[]) | unique)})))
}
