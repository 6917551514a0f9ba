package io.novakms.crypto;

import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The source of all of Jackson's parsers and mappers. They keep no tables of field names, which
 * another party could fill (CVE-2026-160080, -160388 and -161181). They have the defaults of
 * Jackson 2, because released formats depend on its order of properties and its escapes.
 */
public final class JsonMappers {
  /** Reads the first value of a text. {@link StrictJson} is for texts that are signed. */
  public static final JsonMapper DEFAULT = builder(factory()).build();

  private JsonMappers() {}

  /** Returns the settings of parsers and generators. Callers must limit the size of their input. */
  public static JsonFactoryBuilder factory() {
    return JsonFactory.builder()
        .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
        .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        .streamReadConstraints(
            StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build());
  }

  /** Returns the settings of a mapper that uses {@code factory}, a result of {@link #factory}. */
  public static JsonMapper.Builder builder(JsonFactoryBuilder factory) {
    return JsonMapper.builder(factory.build()).configureForJackson2();
  }

  /** Returns a reader that fails on invalid UTF-8, which these parsers would silently replace. */
  public static Reader strictUtf8(InputStream in) {
    return new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder());
  }
}
