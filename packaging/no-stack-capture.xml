<!--
  In NativeAOT 11.0.0 a process can crash if a collection begins while a thread captures its own stack, as the framework does
  for many failed socket calls. The programs get an empty stack instead. See docs/decisions/0011-shipped-as-machine-code.md.
-->
<linker>
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.Runtime.RuntimeExports">
      <method signature="System.Int32 RhGetCurrentThreadStackTrace(System.IntPtr[])" body="stub" value="0" />
    </type>
  </assembly>
</linker>
