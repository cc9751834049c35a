<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gq-opentelemetry</artifactId>
  <name>gq-opentelemetry</name>
  <description>OpenTelemetry tracing for the Java SDK</description>
  <properties>
    <gq.internal>false</gq.internal>
    <flatten.mode>oss</flatten.mode>
    <flatten.phase>package</flatten.phase>
    <opentelemetry.version>1.66.0</opentelemetry.version>
  </properties>
  <dependencies>
    <!-- The shaded artifact, so that the tests run against the jar that applications use. -->
    <dependency><groupId>io.gq</groupId><artifactId>gq-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk</artifactId><version>${opentelemetry.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-testing</artifactId><version>${opentelemetry.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-junit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
