package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.client.web3j.NovaKmsSigner;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.AccessListObject;
import org.web3j.crypto.RawTransaction;
import org.web3j.crypto.Sign.SignatureData;
import org.web3j.protocol.core.DefaultBlockParameterName;
import org.web3j.protocol.core.methods.response.EthSendTransaction;
import org.web3j.protocol.core.methods.response.TransactionReceipt;
import org.web3j.protocol.exceptions.TransactionException;
import org.web3j.tx.RawTransactionManager;
import org.web3j.tx.response.PollingTransactionReceiptProcessor;

/** Transactions that web3j builds and a real node signs are mined by anvil. */
class Web3jIT {
  private static final String PAYEE = SigningContract.PAYEE;
  private static final BigInteger FEE = BigInteger.TEN.pow(10);
  private static final BigInteger GAS = BigInteger.valueOf(100_000);
  private static final BigInteger AMOUNT = BigInteger.TEN.pow(16);
  private static final BigInteger ZERO = BigInteger.ZERO;
  private static final long CHAIN = Anvil.CHAIN_ID;

  private static DevNode node;
  private static NovaKms kms;
  private static Anvil anvil;

  @BeforeAll
  static void start() throws IOException {
    node = new DevNode();
    kms = node.direct();
    anvil = new Anvil();
  }

  @AfterAll
  static void stop() {
    node.close();
    anvil.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void transactionOfEachTypeIsMined(int type) throws Exception {
    List<AccessListObject> access =
        List.of(new AccessListObject(PAYEE, List.of("0x" + "00".repeat(31) + "01")));
    RawTransaction transaction =
        switch (type) {
          case 0 -> RawTransaction.createTransaction(ZERO, FEE, GAS, PAYEE, AMOUNT, "0x00");
          case 1 ->
              RawTransaction.createTransaction(CHAIN, ZERO, FEE, GAS, PAYEE, AMOUNT, "", access);
          default ->
              RawTransaction.createTransaction(
                  CHAIN, ZERO, GAS, PAYEE, AMOUNT, "", ZERO, FEE, access);
        };
    for (NovaKms signing : List.of(kms, new FakeKms("seed"))) {
      NovaKmsSigner signer = new NovaKmsSigner(signing, "type " + type);

      TransactionReceipt receipt = mined(manager(signer).signAndSend(transaction));

      assertThat(receipt.getType()).isEqualTo("0x" + type);
      assertThat(receipt.getFrom()).isEqualToIgnoringCase(signer.getAddress());
    }
  }

  @Test
  void spentBudgetReachesTheCallerOfWeb3j() throws Exception {
    BigInteger ether = BigInteger.TEN.pow(18);
    BigInteger two = ether.shiftLeft(1);
    BigInteger used = two.add(FEE.multiply(GAS));
    BigInteger max = two.add(ether);
    RawTransactionManager manager = manager(new NovaKmsSigner(kms, "agent", BudgetsTest.POLICY));
    mined(manager.sendTransaction(FEE, GAS, PAYEE, "", two));

    assertThatExceptionOfType(NovaKmsException.BudgetExceeded.class)
        .isThrownBy(() -> manager.sendTransaction(FEE, GAS, PAYEE, "", two))
        .satisfies(
            e -> {
              assertThat(e.remaining()).isEqualTo(max.subtract(used));
              assertThat(e.retryAfter().orElseThrow().toHours()).isBetween(23L, 25L);
            });
    assertThat(kms.usage("agent", BudgetsTest.POLICY))
        .isEqualTo(Map.of("ether", new BudgetUsage(max, used, max.subtract(used))));
  }

  @Test
  void contractIsCreated() throws Exception {
    RawTransactionManager manager = manager(new NovaKmsSigner(kms, "deployer"));

    // The init code returns one zero byte as the contract's code.
    TransactionReceipt receipt = mined(manager.sendTransaction(FEE, GAS, "", "0x60016000f3", ZERO));

    assertThat(code(receipt.getContractAddress())).isEqualTo("0x00");
  }

  @Test
  void authorizationInATypeFourTransactionDelegatesTheAccount() throws Exception {
    for (NovaKms signing : List.of(kms, new FakeKms("seed"))) {
      NovaKmsSigner account = new NovaKmsSigner(signing, "delegating");
      SignatureData signed = account.signAuthorization(BigInteger.valueOf(CHAIN), PAYEE, ZERO);
      Map<String, Object> authorization =
          new HashMap<>(Map.of("chainId", CHAIN, "address", PAYEE, "nonce", 0));
      authorization.putAll(
          Map.of("yParity", signed.getV()[0] - 27, "r", signed.getR(), "s", signed.getS()));
      Map<String, Object> fields = new HashMap<>(Map.of("chainId", CHAIN, "nonce", 0, "to", PAYEE));
      fields.putAll(Map.of("gas", GAS, "maxFeePerGas", FEE, "maxPriorityFeePerGas", 0));
      fields.put("authorizationList", List.of(authorization));
      anvil.fund(signing.address("sponsor"));

      String raw =
          signing.sign("sponsor", ToSign.transaction(fields)).transaction().orElseThrow().raw();

      assertThat(mined(anvil.web3j.ethSendRawTransaction(raw).send()).getType()).isEqualTo("0x4");
      assertThat(code(account.getAddress())).isEqualTo("0xef0100" + PAYEE.substring(2));
    }
  }

  /**
   * Installs the packaged jar, and builds and runs the README's first example outside the checkout.
   */
  @Test
  void firstExampleOfTheReadmeSendsATransaction(@TempDir Path app) throws Exception {
    Files.writeString(app.resolve("Example.java"), readme("java", "class Example"));
    Files.writeString(
        app.resolve("pom.xml"),
        "<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId>"
            + "<artifactId>app</artifactId><version>1</version><dependencies>"
            + readme("xml", "nova-kms-client")
            + "</dependencies></project>");
    Map<String, String> environment = node.environment();
    String maven = Path.of(System.getProperty("maven.home"), "bin").toString();
    environment.put("PATH", Programs.JDK + ":" + maven + ":" + System.getenv("PATH"));
    environment.put(
        "MAVEN_OPTS",
        "-XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + System.getProperty("maven.repo.local"));
    environment.put("RPC_URL", anvil.url);
    List<String> install =
        List.of(
            maven + "/mvn",
            "-B",
            "org.apache.maven.plugins:maven-install-plugin:3.2.0:install-file",
            "-Dfile=" + System.getProperty("kms.client.jar"),
            "-DpomFile=" + Path.of("pom.xml").toAbsolutePath());
    Programs.run(app, environment, install);
    anvil.fund(kms.address("treasury"));
    // A recipient that computes something takes more than 21,000 gas, as an unused one will.
    anvil.call("anvil_setCode", PAYEE, "0x600160010100");

    String printed =
        Programs.run(app, environment, List.of("sh", "-ec", readme("sh", "Example.java")));

    String hash = printed.strip().substring(printed.strip().lastIndexOf("0x"));
    TransactionReceipt receipt = anvil.web3j.ethGetTransactionReceipt(hash).send().getResult();
    assertThat(receipt.isStatusOK()).isTrue();
    assertThat(receipt.getFrom()).isEqualTo(kms.address("treasury"));
    assertThat(app.resolve("target/dependency")).isDirectoryNotContaining("glob:**/{vertx,netty}*");
  }

  private static String readme(String language, String containing) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(Path.of("README.md")))
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains(containing))
        .findFirst()
        .orElseThrow();
  }

  private static RawTransactionManager manager(NovaKmsSigner signer) throws IOException {
    anvil.fund(signer.getAddress());
    return new RawTransactionManager(anvil.web3j, signer, CHAIN);
  }

  private static TransactionReceipt mined(EthSendTransaction sent)
      throws IOException, TransactionException {
    assertThat(sent.hasError() ? sent.getError().getMessage() : null).isNull();
    TransactionReceipt receipt =
        new PollingTransactionReceiptProcessor(anvil.web3j, 50, 2400)
            .waitForTransactionReceipt(sent.getTransactionHash());
    assertThat(receipt.isStatusOK()).isTrue();
    return receipt;
  }

  private static String code(String address) throws IOException {
    return anvil.web3j.ethGetCode(address, DefaultBlockParameterName.LATEST).send().getCode();
  }
}
