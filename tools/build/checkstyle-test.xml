<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- In tests: the sizes past which a file or a method is two things. The formatter holds everything else. -->
<module name="Checker">
  <module name="SuppressWarningsFilter"/>
  <module name="FileLength">
    <property name="max" value="900"/>
  </module>
  <module name="LineLength">
    <property name="max" value="100"/>
    <property name="fileExtensions" value="java"/>
    <property name="ignorePattern" value="^(package|import) .*"/>
  </module>
  <module name="TreeWalker">
    <module name="SuppressWarningsHolder"/>
    <module name="MethodLength">
      <property name="max" value="70"/>
    </module>
    <!-- Constructors may have more: what a class is made of is better named than bundled. -->
    <module name="ParameterNumber">
      <property name="tokens" value="METHOD_DEF"/>
      <property name="max" value="7"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
  </module>
</module>
