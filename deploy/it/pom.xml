<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quorate-it</artifactId>
  <!-- No jar: these tests run the distribution that the module deploy has assembled. -->
  <packaging>pom</packaging>
  <name>Quorate: process tests</name>

  <properties>
    <deploy.dir>${project.basedir}/..</deploy.dir>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-deploy</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-embedded</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only so that it is built first: SpringProjectIT gives its jar to another project. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For its TCP proxy. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-client</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For its identity provider. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-server</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For its planted bugs. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-simulator</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Compares the public API of the client with that of the first release. -->
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <scope>test</scope>
      <exclusions>
        <!-- The distribution's own version serves it too, and must stay the only one. -->
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- etcd's own Java client. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>0.8.7</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- What Kubernetes takes, to hold deploy/kubernetes against. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-policy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-test-resources</id>
            <goals>
              <goal>testResources</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>compile-tests</id>
            <phase>test-compile</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- ReleasedDistribution compiles the releases, whose messages are their own. -->
          <execution>
            <id>fetch-for-releases</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${skipITs}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.protobuf</groupId>
                  <artifactId>protoc</artifactId>
                  <version>${protobuf.version}</version>
                  <classifier>${native.classifier}</classifier>
                  <type>exe</type>
                </artifactItem>
                <artifactItem>
                  <groupId>io.grpc</groupId>
                  <artifactId>protoc-gen-grpc-java</artifactId>
                  <version>${protoc-gen-grpc-java.version}</version>
                  <classifier>${native.classifier}</classifier>
                  <type>exe</type>
                </artifactItem>
                <!-- The RocksDB of 0.1.0 to 0.4.0, which must read what today's RocksDB writes. -->
                <artifactItem>
                  <groupId>org.rocksdb</groupId>
                  <artifactId>rocksdbjni</artifactId>
                  <version>11.8.1</version>
                  <outputDirectory>${deploy.dir}/target/released-libraries</outputDirectory>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${deploy.dir}/target/protoc</outputDirectory>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Real processes of the distribution, under kill and bad input. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <excludes>
            <!-- These run at night, or if they are named. The full tier has chaos on containers. -->
            <exclude>**/ChaosIT.java</exclude>
            <exclude>**/TxnChaosIT.java</exclude>
            <exclude>**/PlantedDisastersIT.java</exclude>
            <exclude>**/BuilderImageIT.java</exclude>
            <exclude>**/TurnOnTlsIT.java</exclude>
            <exclude>**/KubeApiServerLoadIT.java</exclude>
            <exclude>**/PatroniIT.java</exclude>
            <exclude>**/CurvesIT.java</exclude>
            <exclude>**/BenchIT.java</exclude>
            <exclude>**/DoctorAtScaleIT.java</exclude>
            <exclude>**/LargeClusterIT.java</exclude>
            <exclude>**/*$*</exclude>
          </excludes>
          <!-- The longest classes are in the packages upgrade and service. If they begin last, the other
               JVMs stand idle for minutes. The empty parameter leaves the order of methods to JUnit. -->
          <runOrder>reversealphabetical</runOrder>
          <properties>
            <configurationParameters>junit.jupiter.testmethod.order.default=</configurationParameters>
          </properties>
          <workingDirectory>${deploy.dir}</workingDirectory>
          <systemPropertyVariables>
            <quorate.distribution>${deploy.dir}/target/quorate</quorate.distribution>
            <quorate.maven.home>${maven.home}</quorate.maven.home>
            <quorate.maven.repository>${settings.localRepository}</quorate.maven.repository>
            <!-- As the launcher sets it, for the nodes in the tests' JVMs. -->
            <io.netty.leakDetection.level>disabled</io.netty.leakDetection.level>
          </systemPropertyVariables>
          <excludedEnvironmentVariables>QUORATE_HOME,QUORATE_IMAGE</excludedEnvironmentVariables>
          <environmentVariables>
            <!-- At its usual low priority the compiler gets no turn beside other tests, and the nodes
                 would interpret their code for the whole test. -->
            <KVD_JAVA_OPTS>-XX:TieredStopAtLevel=${jit.level} -XX:CompilerThreadPriority=0</KVD_JAVA_OPTS>
            <KVCTL_JAVA_OPTS>-XX:TieredStopAtLevel=${jit.level}</KVCTL_JAVA_OPTS>
            <!-- Its container that cleans up after others would have to be pulled. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <!-- The engine is this machine's. Where /.dockerenv is, and the engine was never started
                 before, it would be looked for with an image that would have to be pulled. -->
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
        <executions>
          <!-- Many of the later tests run the releases. One JVM compiles them, two at a time. -->
          <execution>
            <id>releases</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <groups>(${process.tags}) &amp; releases</groups>
              <properties>
                <configurationParameters>
                  junit.jupiter.execution.parallel.enabled=true
                  junit.jupiter.execution.parallel.config.executor-service=worker_thread_pool
                  junit.jupiter.execution.parallel.config.strategy=fixed
                  junit.jupiter.execution.parallel.config.fixed.parallelism=2
                  junit.jupiter.execution.parallel.config.fixed.max-pool-size=2
                </configurationParameters>
              </properties>
            </configuration>
          </execution>
          <!-- These tests wait for elections and leases much of the time, so four run at once. -->
          <execution>
            <id>embedded</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <groups>(${process.tags}) &amp; embedded &amp; !alone</groups>
              <forkCount>4</forkCount>
            </configuration>
          </execution>
          <!-- Each start of a process takes a core for seconds, so only two of these run at once. -->
          <execution>
            <id>side-by-side</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <groups>(${process.tags}) &amp; !embedded &amp; !alone &amp; !releases</groups>
              <forkCount>2</forkCount>
            </configuration>
          </execution>
          <execution>
            <id>alone</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <groups>(${process.tags}) &amp; alone</groups>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>nightly</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <excludes combine.self="override">
                <exclude>**/*$*</exclude>
              </excludes>
              <systemPropertyVariables>
                <chart.installer>BOTH</chart.installer>
                <chaos.long>true</chaos.long>
                <quorate.etcd.calls>4000</quorate.etcd.calls>
                <quorate.project.clusters>50</quorate.project.clusters>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>soak</id>
      <properties>
        <jit.level>4</jit.level>
        <!-- For the clients of the hour of overload. -->
        <jit.options>-XX:MaxDirectMemorySize=10g</jit.options>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <quorate.embedded>false</quorate.embedded>
                <chaos.rounds>20</chaos.rounds>
                <chaos.kills>15</chaos.kills>
                <chaos.txn.faults>25</chaos.txn.faults>
                <disaster.seeds>300</disaster.seeds>
                <quorate.etcd.calls>10000</quorate.etcd.calls>
                <quorate.kills>8</quorate.kills>
                <quorate.pipeline.puts>100000</quorate.pipeline.puts>
                <operations.seeds>20</operations.seeds>
                <operations.steps>10</operations.steps>
                <quorate.overload.seconds>3600</quorate.overload.seconds>
                <quorate.overload.surge>4800</quorate.overload.surge>
                <quorate.overload.leaderless>4</quorate.overload.leaderless>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
