<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- gq-client has no sources of its own: they are those of the modules it is made from. -->
  <id>sources</id>
  <formats><format>jar</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet><directory>../client/src/main/java</directory><outputDirectory>/</outputDirectory></fileSet>
    <fileSet><directory>../core/src/main/java</directory><outputDirectory>/</outputDirectory></fileSet>
    <fileSet><directory>../core/target/generated-sources/java-templates</directory><outputDirectory>/</outputDirectory></fileSet>
  </fileSets>
</assembly>
