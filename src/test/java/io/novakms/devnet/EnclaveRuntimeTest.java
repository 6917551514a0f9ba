package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.LocalServer;
import io.novakms.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The imitated runtime's harmful properties, and the parts of the image that counter them. */
@Tag("ci")
class EnclaveRuntimeTest {
  private static final String LIMITS = "server-config/enclave/limits.sh";

  /** Defines a function that prints the body of the response from a port, if there is one. */
  private static final String GET =
      """
      get() (
        exec 3<> "/dev/tcp/127.0.0.1/$1"
        printf 'GET / HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3
        tail -n 1 <&3
      ) 2> /dev/null
      """;

  /** Holds 700 connections to the API, closes them, and then calls it. */
  private static final String BURST =
      """
      (
        for _ in {1..700}; do exec {held}<> /dev/tcp/127.0.0.1/18000; done
        get 18000
      ) > /dev/null 2>&1
      get 18000
      """;

  @TempDir private Path directory;

  @AutoClose private final LocalServer server = LocalServer.http().route("/", 200, "ok").start();
  @AutoClose private EnclaveHost host;

  @BeforeEach
  void startHost() {
    Namespaces namespaces = EnclavesOfTests.allowed(directory);
    CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    host = new EnclaveHost(directory, namespaces, authority, server.url());
  }

  @Test
  void burstEndsTheApiUnlessTheEntryPointRaisesTheLimit() throws Exception {
    assertThat(underRuntime("ca.pem", "env", BURST)).isEmpty();
    assertThat(underRuntime("ca.pem", LIMITS, BURST)).isEqualTo("ok");
  }

  @Test
  void entryPointTurnsCoreDumpsOffAndRaisesItsOwnLimit() throws Exception {
    assertThat(inside(List.of(LIMITS, "sh", "-c", "ulimit -Hc; ulimit -Sn")))
        .isIn("0\n4096", "0\n1048576");
  }

  @Test
  void refusedLimitDoesNotPreventTheStart() throws Exception {
    Files.createSymbolicLink(directory.resolve("prlimit"), Path.of("/bin/false"));

    assertThat(inside(List.of("env", "PATH=/mnt", LIMITS, "/bin/echo", "started")))
        .contains("can't raise the limit on open files")
        .endsWith("started");
  }

  @Test
  void lightClientNeedsTheAuthoritiesThatTheImageExportsFromJava() throws Exception {
    CertificateAuthority.create(directory.resolve("other.pem"));
    host.authority().writeTrustStore(directory.resolve("cacerts"));
    String export =
        """
        "$0/bin/keytool" -storepasswd -keystore /mnt/cacerts -storepass devnet-only -new changeit
        "$0/bin/java" server-config/enclave/AuthorityList.java /mnt/cacerts /mnt/copy /mnt/image.pem
        """;
    inside(List.of("sh", "-ec", export, System.getProperty("java.home")));

    assertThat(underRuntime("other.pem", "env", "get 18545")).isEmpty();
    assertThat(underRuntime("image.pem", "env", "get 18545")).isEqualTo("ok");
  }

  @Test
  void fullMountReportsAWriteAsDoneButShowsTheTrueLengthAndSpace() throws Exception {
    String script =
        "dd if=/dev/zero of=f bs=200k count=1 conv=fsync status=none; stat -c %s f; stat -fc %a .";

    assertThat(onMountOf64KiB(script).lines()).containsExactly("65536", "0");
  }

  @Test
  void mountRefusesWhatCapsuleRefusesAndKeepsLocksFromTheHost() throws Exception {
    String script =
        """
        echo text > e; mv e f; truncate -s 1 f; sync f .
        flock f flock --nonblock /mnt/disk/f true
        for call in 'chown 0 f' 'chmod 600 f' 'touch f' 'ln f g'; do
          $call 2> /dev/null || echo "${call%% *}"
        done
        /usr/bin/python3 -c 'import os; f = open("f"); os.remove("f"); f.close()' 2> /dev/null ||
          echo close
        """;

    assertThat(onMountOf64KiB(script).lines())
        .containsExactly("chown", "chmod", "touch", "ln", "close");
  }

  private String onMountOf64KiB(String script) throws Exception {
    assumeTrue(host.canMount(directory), "Capsule's mount can't be imitated here");
    String disk = "mkdir /mnt/disk; mount -t tmpfs -o size=64k tmpfs /mnt/disk; exec \"$@\"";
    List<String> line = new ArrayList<>(List.of("sh", "-ec", disk, "disk"));
    List<String> test = List.of("sh", "-ec", "cd " + CapsuleMount.PATH + "; " + script);
    line.addAll(CapsuleMount.before(Path.of("/mnt/disk"), test));
    return inside(line);
  }

  private String underRuntime(String authorities, String wrapper, String script) throws Exception {
    List<Relay> relays = host.connect(directory, server::port, FreePorts.next());
    List<String> entryPoint = List.of(wrapper, "bash", "-c", GET + script + "\ntrue");
    try {
      return inside(
          EnclaveRuntime.command(PayaraMicro.java(), directory.resolve(authorities), entryPoint));
    } finally {
      relays.forEach(Relay::close);
    }
  }

  /** Runs the command without the environment, whose options and locale would change its output. */
  private String inside(List<String> command) throws Exception {
    List<String> line =
        new ArrayList<>(List.of("env", "-i", "LC_ALL=C.UTF-8", "PATH=" + System.getenv("PATH")));
    line.addAll(host.inside(directory, List.of(), command));
    return new Program(line, Path.of(""), Map.of()).run(Duration.ofMinutes(3));
  }
}
