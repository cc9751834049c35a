<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gq-tests-arch</artifactId>
  <name>gq-tests-arch</name>
  <description>Import rules</description>
  <dependencies>
    <dependency><groupId>io.gq</groupId><artifactId>gq-broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-client-unshaded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-bench-compare</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
