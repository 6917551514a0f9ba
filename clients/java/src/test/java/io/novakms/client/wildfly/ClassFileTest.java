package io.novakms.client.wildfly;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.JsonView;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ClassFileTest {
  /** Has an annotation in each place, each kind of element, and constants that take two slots. */
  @JsonSubTypes(@JsonSubTypes.Type(value = Annotated.class, name = "nested"))
  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Annotated {
    static final long WIDE = 1L << 40;

    @JsonIgnore final Supplier<Double> field = () -> 0.25;

    @JsonValue
    int method(int plain, @JsonProperty(index = 1) int annotated) {
      return plain + annotated;
    }

    /** Names an annotation, as Jackson's extensions do, but does not have it. */
    JsonView onlyNamed;
  }

  @Test
  void findsTheAnnotationsOfClassesFieldsMethodsAndParameters() throws IOException {
    assertThat(ClassFile.annotations(file()))
        .map(descriptor -> descriptor.replaceAll(".*/|;", ""))
        .containsExactlyInAnyOrder(
            "JsonSubTypes", "JsonInclude", "JsonIgnore", "JsonValue", "JsonProperty");
  }

  @Test
  void truncatedFileHasNone() throws IOException {
    byte[] file = file();

    for (int length = 0; length < file.length; length++) {
      assertThat(ClassFile.annotations(Arrays.copyOf(file, length))).isEmpty();
    }
  }

  private static byte[] file() throws IOException {
    try (InputStream in = Annotated.class.getResourceAsStream("ClassFileTest$Annotated.class")) {
      return in.readAllBytes();
    }
  }
}
