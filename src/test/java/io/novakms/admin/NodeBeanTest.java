package io.novakms.admin;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.auth.CallerKind;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.disk.FileDisk;
import io.novakms.journal.Backups;
import io.novakms.model.AppId;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.quorum.Members;
import io.novakms.store.TestStores;
import io.novakms.testing.AuditLines;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanFeatureInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.RuntimeMBeanException;
import javax.management.openmbean.CompositeData;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node as JMX shows it, and what can be done with it. */
class NodeBeanTest {
  private final ManualTime time = new ManualTime();

  /** What the node's executor throws. */
  private RuntimeException fault;

  private final TestNode node = new TestNode(TestSettings.with(Map.of()), time, time, this::run);
  private final TestCaller peer = new TestCaller(CallerKind.PEER, node);
  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  @AutoClose private final AuditLines audit = new AuditLines();
  private final Registration registration = AdminNode.register(server, node);

  NodeBeanTest() {
    node.members(peer.member());
    node.heart.open();
  }

  @Test
  void openNodeIsShownWithItsLease() throws JMException {
    assertThat(get("Serving")).isEqualTo(true);
    assertThat(get("Reason")).isNull();
    assertThat(get("LeaseLeftSeconds")).isEqualTo(45.0);
    assertThat(get("Drained")).isEqualTo(false);
    assertThat(get("Wallet")).isEqualTo(node.tee.wallet().address());
    assertThat(get("Url")).isEqualTo(TestNode.URL);
    assertThat(get("Version")).isEqualTo(BuildVersion.VERSION);
    assertThat(get("SecretState")).isEqualTo("seeded");
    assertThat(get("CustodyFile")).isNull();
    assertThat(get("ChainBlock")).isEqualTo(42L);
    assertThat(get("HeartAlive")).isEqualTo(true);
  }

  /** As consoles ask. */
  @Test
  void severalAttributesAreReadAtOnceAndNoneCanBeSet() throws JMException {
    Attribute drained = new Attribute("Drained", true);

    assertThat(catchThrowable(() -> server.setAttribute(Registration.NAME, drained)))
        .hasMessage("Drained can't be set");
    assertThat(server.setAttributes(Registration.NAME, new AttributeList(List.of(drained))))
        .isEmpty();
    assertThat(server.getAttributes(Registration.NAME, new String[] {"Drained", "None", "Serving"}))
        .containsExactly(new Attribute("Drained", false), new Attribute("Serving", true));
  }

  @Test
  void closedNodeIsShownWithItsReason() throws JMException {
    node.heart.close();

    assertThat(get("Serving")).isEqualTo(false);
    assertThat(get("Reason")).isEqualTo("not_registered");
    assertThat(get("ReasonDetail")).isEqualTo("the test says so");
    assertThat(get("LeaseLeftSeconds")).isNull();
  }

  @Test
  void ticksAreShownWithTheirSteps() throws JMException {
    CompositeData tick = (CompositeData) get("LastTick");

    assertThat(tick.get("number")).isEqualTo(1L);
    assertThat(tick.get("millis")).isEqualTo(12L);
    assertThat(tick.get("block")).isEqualTo(41L);
    CompositeData step = ((CompositeData[]) tick.get("steps"))[0];
    assertThat(step.get("step")).isEqualTo("discover");
    assertThat(step.get("outcome")).isEqualTo("ok");
    assertThat(step.get("detail")).isEqualTo("scripted");
    assertThat((CompositeData[]) get("Ticks")).hasSize(1);
  }

  @Test
  void otherNodesAreShownWithWhatIsKnownOfThem() throws JMException {
    CompositeData[] peers = (CompositeData[]) get("Peers");

    assertThat(peers).hasSize(1);
    assertThat(peers[0].get("wallet")).isEqualTo(peer.wallet().address());
    assertThat(peers[0].get("url")).isEqualTo("http://peer.example:8080");
    assertThat(peers[0].get("connection")).isNull();
    assertThat(peers[0].get("lag")).isNull();
  }

  @Test
  void storeAndLimitsAreShown() throws JMException {
    TestStores.put(node.store, AppId.of(5), "key", new byte[30], 0);

    assertThat(get("Store", "keys")).isEqualTo(1L);
    assertThat(get("Store", "bytes")).isEqualTo(333L);
    assertThat(get("Journal", "state")).isEqualTo("off");
    assertThat(get("Journal", "bytes")).isNull();
    assertThat(get("Limits", "leaseSeconds")).isEqualTo(45L);
    assertThat(get("Limits", "appStorageBytes")).isEqualTo(10485760L);
    assertThat(get("Limits", "storeBytes")).isEqualTo(node.config.store().maxStoreBytes());
    assertThat(get("Store", "setAsideBytes")).isEqualTo(0L);
  }

  @Test
  void replicationIsShown() throws JMException {
    assertThat(get("Replication", "waitingWrites")).isEqualTo(0);
    assertThat(get("Replication", "notReplicatedWrites")).isEqualTo(0L);
    assertThat(get("Replication", "undecidedReads")).isEqualTo(0L);
    assertThat(get("Replication", "repairedRecords")).isEqualTo(0L);
  }

  @Test
  void operationsDoWhatTheySayAndAreEvents() throws JMException {
    assertThat(invoke("tickNow")).isEqualTo(true);
    assertThat(node.heart.heartbeat().last().orElseThrow().number()).isEqualTo(2);

    CompositeData drained = (CompositeData) invoke("drain", 0);
    assertThat(drained.get("requestsEnded")).isEqualTo(true);
    assertThat(drained.get("complete")).isEqualTo(false);
    assertThat((String[]) drained.get("lacking")).hasSize(1);
    assertThat(get("Reason")).isEqualTo("drained");
    assertThat(get("Drained")).isEqualTo(true);

    assertThat(invoke("resume")).isEqualTo(true);
    assertThat(get("Serving")).isEqualTo(true);
    assertThat(((CompositeData) invoke("pushNow")).get("peers")).isEqualTo(1);

    assertThat(events("outcome"))
        .containsExactly("admin.tick ok", "admin.drain ok", "admin.resume ok", "admin.push ok");
    assertThat(audit.events()).allMatch(e -> e.path("by").stringValue(null).equals("operator"));
  }

  @Test
  void whatAnOperatorMustNotAskForIsRefusedInPlainWordsAndIsAnEvent() {
    assertThat(refusal("drain", 301))
        .isExactlyInstanceOf(IllegalArgumentException.class)
        .hasMessage("seconds must be from 0 to 300");
    assertThat(node.heart.gate().isDrained()).isFalse();
    assertThat(refusal("pullSnapshot", "0x12"))
        .isExactlyInstanceOf(IllegalArgumentException.class)
        .hasMessage("an address must be 0x and 40 hex digits");
    assertThat(refusal("pullSnapshot", node.tee.wallet().address()))
        .isExactlyInstanceOf(IllegalStateException.class)
        .hasMessageContaining("no other member");

    assertThat(events("outcome"))
        .containsExactly(
            "admin.drain refused", "admin.pull_snapshot refused", "admin.pull_snapshot refused");
    assertThat(audit.events().get(1).path("peer").stringValue(null)).isEqualTo("0x12");
  }

  @Test
  void backupWithoutADirectoryIsRefusedInPlainWordsAndIsAnEvent() {
    node.heart.open();

    assertThat(refusal("backup"))
        .isExactlyInstanceOf(IllegalStateException.class)
        .hasMessage("KMS_DATA_DIR is none, so there is no place for backups");
    assertThat(refusal("restore", "../../etc/passwd")).hasMessageContaining("without a directory");
    assertThat(audit.last().path("event").stringValue(null)).isEqualTo("admin.restore");
    assertThat(audit.last().path("outcome").stringValue(null)).isEqualTo("refused");
  }

  @Test
  void appWhoseStatusIsUnknownIsListedAndKeepsItsData() throws Exception {
    TestStores.put(node.store, AppId.of(5), "key", new byte[30], 0);

    CompositeData usage = (CompositeData) invoke("appUsage");
    CompositeData app = ((CompositeData[]) usage.get("apps"))[0];

    assertThat(app.getAll(new String[] {"appId", "status", "values"}))
        .containsExactly("5", "unknown", 1L);
    assertThat(refusal("deleteAppData", "5")).isInstanceOf(IllegalStateException.class);
    assertThat(refusal("deleteAppData", "five")).hasMessageContaining("app's id");
    assertThat(recordsOf(node.store).keys(AppId.of(5))).containsExactly("key");
  }

  @Tag("ci")
  @Test
  void backupIsWrittenAndMergedAgain(@TempDir Path directory) throws Exception {
    Backups backups =
        new Backups(
            Optional.of(new FileDisk(directory)),
            new Backups.DiskThreads(Runnable::run, node.world.scheduler()),
            node.world.random(),
            time,
            node.tee::wallet,
            node.store,
            node.log);
    TestStores.put(node.store, AppId.of(5), "key", new byte[30], 0);
    try (Registration shown = AdminNode.register(server, node, backups)) {
      assertThat(shown).isNotNull();

      CompositeData written = (CompositeData) invoke("backup");
      CompositeData merged = (CompositeData) invoke("restore", written.get("file"));

      assertThat(directory.resolve((String) written.get("file")).toFile())
          .hasSize((long) written.get("bytes"));
      assertThat(written.get("records")).isEqualTo(1L);
      assertThat(merged.get("records")).isEqualTo(1L);
      assertThat(merged.get("changed")).isEqualTo(0L);
      assertThat(((CompositeData) merged.get("delivery")).get("peers")).isEqualTo(1);
    }
    assertThat(events("detail"))
        .satisfiesExactly(
            backup -> assertThat(backup).matches("admin.backup backup-.+\\.backup: 1 records"),
            restore -> assertThat(restore).isEqualTo("admin.restore 1 records, 0 changed"));
  }

  @Test
  void snapshotThatAPeerDoesNotGiveIsToldAsSuch() throws JMException {
    node.world.statuses =
        asked -> CompletableFuture.failedFuture(new PeerException(Fault.UNREACHABLE, "it is off"));

    CompositeData pulled = (CompositeData) invoke("pullSnapshot", peer.wallet().address());

    assertThat(pulled.get("complete")).isEqualTo(false);
    assertThat(pulled.get("detail")).isEqualTo("the peer did not report its status");
    assertThat(List.of("records", "merged", "rejected"))
        .allMatch(count -> pulled.get(count).equals(0L));
    assertThat(audit.last().path("outcome").stringValue(null)).isEqualTo("ok");
    assertThat(audit.last().path("peer").stringValue(null)).isEqualTo(peer.wallet().address());
  }

  @Test
  void operatorDeclaresThatWhatAMemberHeldIsLost() throws JMException {
    node.catchUp.know(new Members(Set.of(peer.wallet()), Set.of()));
    assertThat(node.catchUp.status().waitingFor()).containsExactly(peer.wallet());

    assertThat(refusal("declareLost", node.tee.wallet().address()))
        .hasMessageContaining("no other member");
    assertThat((String[]) invoke("declareLost", "awaited")).isEmpty();

    assertThat(node.catchUp.isLost(List.of(peer.wallet()))).isTrue();
    assertThat(events("outcome"))
        .containsExactly("admin.declare_lost refused", "admin.declare_lost ok");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0x1234", "custody-1.json"})
  void confirmationOfARotationWithoutAHashIsRefusedAndAudited(String hash) {
    assertThat(refusal("confirmRotation", hash))
        .isExactlyInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("64 hex digits");

    assertThat(events("outcome")).containsExactly("admin.rotate_confirm refused");
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "what nobody may read")
  void faultOfTheNodeIsNotTheOperatorsAndIsAnEventThatSaysNoMore(String text) {
    fault = new IllegalArgumentException(text);

    assertThat(refusal("tickNow"))
        .isExactlyInstanceOf(IllegalStateException.class)
        .hasMessage("internal error; see this node's log")
        .hasNoCause();

    assertThat(audit.lines()).hasSize(1);
    assertThat(audit.last().path("outcome").stringValue(null)).isEqualTo("failed");
    assertThat(audit.last().path("detail").stringValue(null)).isEqualTo("internal_error");
  }

  @Test
  void everythingIsDescribedAndOfOpenTypes() throws JMException {
    MBeanInfo info = server.getMBeanInfo(Registration.NAME);

    assertThat(info.getDescription()).contains("Nova KMS");
    assertThat(info.getAttributes())
        .hasSizeGreaterThan(20)
        .allMatch(attribute -> attribute.getDescriptor().getFieldValue("openType") != null);
    assertThat(info.getOperations())
        .extracting(MBeanFeatureInfo::getName)
        .containsExactlyInAnyOrder(
            "tickNow",
            "pushNow",
            "pullSnapshot",
            "backup",
            "backupAndPrune",
            "checkBackup",
            "restoreApp",
            "restoreAppWithErased",
            "restore",
            "declareLost",
            "drain",
            "resume",
            "restoreOlderGeneration",
            "restoreRevivingDeleted",
            "readOlderJournal",
            "useSecret",
            "checkRotation",
            "prepareRotation",
            "prepareExposedRotation",
            "confirmRotation",
            "abortRotation",
            "appUsage",
            "checkAppDeletion",
            "deleteAppData",
            "checkApp",
            "acceptApp",
            "readmit",
            "checkSafety");
    assertThat(info.getOperations())
        .allMatch(operation -> operation.getDescriptor().getFieldValue("openType") != null)
        .allMatch(operation -> operation.getImpact() == MBeanOperationInfo.ACTION);
    List<MBeanFeatureInfo> features = new ArrayList<>(List.of(info.getAttributes()));
    for (MBeanOperationInfo operation : info.getOperations()) {
      features.add(operation);
      features.addAll(List.of(operation.getSignature()));
    }
    assertThat(features)
        .allSatisfy(
            feature ->
                assertThat(feature.getDescription()).hasSizeGreaterThan(feature.getName().length()))
        .noneMatch(feature -> feature.getName().matches("p\\d"));
  }

  @Test
  void noAttributeCanBeSetAndNoneFails() throws JMException {
    for (MBeanAttributeInfo attribute : server.getMBeanInfo(Registration.NAME).getAttributes()) {
      assertThat(attribute.isWritable()).isFalse();
      get(attribute.getName());
    }
    assertThat(audit.lines()).isEmpty();
  }

  @Test
  void applicationThatEndsTakesItsNodeAway() {
    registration.close();
    registration.close();

    assertThat(server.isRegistered(Registration.NAME)).isFalse();
  }

  @Test
  void whatAnEarlierApplicationLeftBehindIsReplacedAndStays() throws JMException {
    TestNode next = new TestNode(TestSettings.with(Map.of()), time, time, Runnable::run);
    Registration second = AdminNode.register(server, next);
    assertThat(get("Wallet")).isEqualTo(next.tee.wallet().address());

    registration.close();
    assertThat(get("Wallet")).isEqualTo(next.tee.wallet().address());

    second.close();
    assertThat(server.isRegistered(Registration.NAME)).isFalse();
    try (Registration third = AdminNode.register(server, node)) {
      assertThat(third).isNotNull();
      assertThat(get("Wallet")).isEqualTo(node.tee.wallet().address());
    }
  }

  private void run(Runnable task) {
    if (fault != null) {
      throw fault;
    }
    task.run();
  }

  private Object get(String attribute) throws JMException {
    return server.getAttribute(Registration.NAME, attribute);
  }

  private Object get(String attribute, String field) throws JMException {
    return ((CompositeData) get(attribute)).get(field);
  }

  /** The name of each audit event, and its {@code field}. */
  private Stream<String> events(String field) {
    return audit.events().stream()
        .map(e -> e.path("event").stringValue(null) + " " + e.path(field).stringValue(null));
  }

  /** What an operation throws, which has no cause that a console could lack the class of. */
  private Throwable refusal(String operation, Object... parameters) {
    Throwable thrown = catchThrowable(() -> invoke(operation, parameters));
    assertThat(thrown).isInstanceOf(RuntimeMBeanException.class).cause().hasNoCause();
    return thrown.getCause();
  }

  private Object invoke(String operation, Object... parameters) throws JMException {
    String[] types =
        Arrays.stream(parameters)
            .map(parameter -> parameter instanceof Integer ? "int" : "java.lang.String")
            .toArray(String[]::new);
    return server.invoke(Registration.NAME, operation, parameters, types);
  }
}
