package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON has one reading, and needs none of Jackson's mappers. */
class JsonTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{",
        "{\"a\"",
        "{\"a\":",
        "{\"a\":[",
        "{\"a\":[}",
        "{\"a\":1,}",
        "{} {}",
        "{}x",
        "{\"a\":1,\"a\":1}",
        "{\"a\":[{\"b\":null,\"b\":null}]}",
        "{\"a\":1e99999999999}",
        "{\"a\":100e2147483647}",
        "{\"a\":secret}"
      })
  void refusesMalformedAndAmbiguousTextWithoutQuotingIt(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Json.object(text))
        .withMessageMatching("the text is not (a JSON object|JSON: \\w+)")
        .withNoCause();
  }

  @Test
  void readsAndWritesAThousandLevelsButNoMore() {
    String deepest = "{\"a\":".repeat(1000) + "1" + "}".repeat(1000);

    assertThat(Json.write(Json.object(deepest))).isEqualTo(deepest);
    assertThatIllegalArgumentException().isThrownBy(() -> Json.object("{\"a\":" + deepest + "}"));
  }

  @Test
  void namesOfOtherPartiesAreKeptInNoTable() {
    assertThat(Json.object("{\"name\":1}").propertyNames().iterator().next())
        .isNotSameAs(Json.object("{\"name\":1}").propertyNames().iterator().next());
  }

  @Test
  void clientUsesJsonWriteInsteadOfAMapperOrANodesToString() throws IOException {
    List<String> calls = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("target/classes/io"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        for (var entry : ClassFile.of().parse(file).constantPool()) {
          if (entry instanceof MemberRefEntry call) {
            calls.add(file.getFileName() + " " + call.owner().asInternalName() + " " + call.name());
          }
        }
      }
    }

    assertThat(calls)
        .filteredOn(call -> call.contains(" tools/jackson/databind/"))
        .isNotEmpty()
        .noneMatch(call -> call.matches(".*(Mapper|Reader|Writer| to(Pretty)?String).*"));
  }
}
