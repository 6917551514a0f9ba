package io.novakms.secret.custody;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.KmsException;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.SavedText;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestOrigins;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.node.ObjectNode;

/**
 * A custody file as tools, editors and mail programs save it again: the same file, or a refusal.
 */
class SavedCustodyFileTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final CustodyFile FILE =
      CustodyFiles.make(new TestCustodians().twoOfThree(), TestSecrets.verified(1));

  private static final OriginRecord ORIGIN =
      TestOrigins.record(
          AttestationAuthority.create(),
          EnclaveImage.named("first"),
          new OriginStatement(
              BigInteger.ONE,
              FILE.cluster().kmsRegistry(),
              FILE.cluster().secretHash(),
              0,
              Optional.empty()));

  private final CustodyFileReader reader = new CustodyFileReader(CustodyFiles.CRYPTO);

  @Property(tries = 100)
  void fileIsReadAsItsSignerMadeIt(
      @ForAll boolean indented,
      @ForAll boolean amongWords,
      @ForAll Random order,
      @ForAll Set<SavedText.Change> changes,
      @ForAll SavedText.Encoding encoding)
      throws Exception {
    JsonNode shuffled = shuffled(JSON.readTree(FILE.bytes()), order);
    String text =
        JSON.writer().with(SerializationFeature.INDENT_OUTPUT).writeValueAsString(shuffled) + "\n";
    String file = indented ? text : shuffled + "\n";
    String mail =
        amongWords ? "Here it is:\n```json\n" + file + "```\n-- \nsent from a phone\n" : file;
    byte[] copy = SavedText.of(mail, changes, encoding);

    assertThat(reader.read(copy).bytes()).isEqualTo(FILE.bytes());
  }

  @Property(tries = 30)
  void copyKeepsItsFileAndItsOriginRecords(
      @ForAll Set<SavedText.Change> changes, @ForAll SavedText.Encoding encoding) throws Exception {
    List<OriginRecord> records = Collections.nCopies(20, ORIGIN);
    JsonNode saved = JSON.readTree(CustodyOrigins.copyOf(FILE, records));
    byte[] copy = SavedText.of("Here it is:\n" + saved.toPrettyString() + "\n", changes, encoding);

    assertThat(reader.read(copy).bytes()).isEqualTo(FILE.bytes());
    assertThat(CustodyOrigins.in(copy)).isEqualTo(records);
  }

  @Example
  void damagedOriginRecordLeavesTheFileUsable() {
    String text = new String(CustodyOrigins.copyOf(FILE, List.of(ORIGIN)), StandardCharsets.UTF_8);
    byte[] truncated = text.substring(0, text.length() - 100).getBytes(StandardCharsets.UTF_8);

    assertThat(reader.read(truncated).bytes()).isEqualTo(FILE.bytes());
    assertThat(CustodyOrigins.in(truncated)).isEmpty();
  }

  /** Whatever else happens to one character of it, its content never differs without a word. */
  @Property(tries = 100)
  void alteredFileIsTheSameOrRefusedAsACustodyFile(
      @ForAll Random random, @ForAll SavedText.Encoding encoding) {
    char[] text = new String(FILE.bytes(), StandardCharsets.UTF_8).toCharArray();
    int at = random.nextInt(text.length);
    text[at] =
        Character.isUpperCase(text[at])
            ? Character.toLowerCase(text[at])
            : Character.toUpperCase(text[at]);
    if (random.nextBoolean()) {
      text[at] = (char) (' ' + random.nextInt('~' - ' '));
    }
    byte[] copy = SavedText.of(new String(text), Set.of(), encoding);

    try {
      assertThat(reader.read(copy).bytes()).isEqualTo(FILE.bytes());
    } catch (KmsException e) {
      assertThat(e.code()).isEqualTo(CustodyFileReader.BAD_FILE);
      assertThat(e).hasMessageStartingWith("the custody file: ");
    }
  }

  private static JsonNode shuffled(JsonNode node, Random order) {
    if (!node.isObject()) {
      return node;
    }
    List<String> names = new ArrayList<>();
    node.propertyNames().forEach(names::add);
    Collections.shuffle(names, order);
    ObjectNode other = JSON.createObjectNode();
    names.forEach(name -> other.set(name, shuffled(node.get(name), order)));
    return other;
  }
}
