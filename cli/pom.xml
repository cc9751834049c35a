<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>gq-cli</artifactId>
  <name>gq-cli</name>
  <description>The commands gq and gq-admin</description>
  <properties>
    <asm.version>9.10.1</asm.version>
  </properties>
  <dependencies>
    <dependency><groupId>io.gq</groupId><artifactId>gq-client-unshaded</artifactId></dependency>
    <dependency>
      <!-- Only import-kafka and promote load it, as a service. They use nothing of the listener. -->
      <groupId>io.gq</groupId>
      <artifactId>gq-kafka</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>me.tongfei</groupId><artifactId>progressbar</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-terminal</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-objects</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-client-unshaded</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-objects</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution><id>rocksdb</id><phase>none</phase></execution>
          <execution>
            <!-- Renders the pages that Main prints for gq and gq-admin without starting picocli. -->
            <id>help-pages</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <java classname="io.gq.cli.Gq" classpathref="maven.runtime.classpath" fork="true" failonerror="true" logError="true"
                    output="${project.build.outputDirectory}/io/gq/cli/gq-help.txt">
                  <jvmarg value="-Dpicocli.ansi=false"/>
                  <arg value="--help"/>
                </java>
                <java classname="io.gq.cli.GqAdmin" classpathref="maven.runtime.classpath" fork="true" failonerror="true" logError="true"
                    output="${project.build.outputDirectory}/io/gq/cli/gq-admin-help.txt">
                  <jvmarg value="-Dpicocli.ansi=false"/>
                  <arg value="--help"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>archivable-picocli</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <java sourcefile="${project.basedir}/src/build/ArchivablePicocli.java" fork="true" failonerror="true">
                  <classpath>
                    <path refid="maven.plugin.classpath"/>
                    <pathelement location="${info.picocli:picocli:jar}"/>
                  </classpath>
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <jvmarg value="-Duser.timezone=UTC"/> <!-- the times of the new entries -->
                  <arg value="${info.picocli:picocli:jar}"/>
                  <arg value="${project.build.directory}/${project.build.finalName}.jar"/>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
        <dependencies>
          <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version></dependency>
        </dependencies>
      </plugin>
      <plugin>
        <!-- what java -jar runs; its class path names the libraries in one order, for the archives of classes -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest><mainClass>io.gq.cli.Main</mainClass><addClasspath>true</addClasspath><classpathPrefix>lib/</classpathPrefix></manifest>
            <manifestEntries><Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access></manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <!-- what bin/gq and bin/gq-admin put on the class path -->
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
