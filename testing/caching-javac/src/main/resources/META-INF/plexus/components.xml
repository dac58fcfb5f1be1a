<?xml version="1.0" encoding="UTF-8"?>
<component-set>
  <components>
    <component>
      <role>org.codehaus.plexus.compiler.Compiler</role>
      <role-hint>caching-javac</role-hint>
      <implementation>dev.huck.javac.CachingJavac</implementation>
    </component>
  </components>
</component-set>
