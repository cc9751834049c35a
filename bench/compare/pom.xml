<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gq-bench-compare</artifactId>
  <name>gq-bench-compare</name>
  <description>The same load on gq and on Kafka, side by side</description>
  <dependencies>
    <dependency><groupId>io.gq</groupId><artifactId>gq-bench-load</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-cli</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>io.nats</groupId><artifactId>jnats</artifactId></dependency>
    <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-testing</artifactId><scope>compile</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- what run.sh puts on the class path -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
