package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.AddressBlock;
import io.novakms.model.AppId;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import io.novakms.model.Require;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * How the text of a setting becomes a value.
 *
 * @param allowed what is allowed, in words that follow "allowed:"
 * @param parser reads the text; throws IllegalArgumentException for what is not allowed, a {@link
 *     InvalidValueException} where it can say why
 * @param cleaner takes off what surrounds the text and is not meant
 * @param acceptsNone whether {@code none} states that the operator does without a value
 */
record ValueType<T>(
    String allowed,
    Function<String, T> parser,
    UnaryOperator<String> cleaner,
    boolean acceptsNone) {
  private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]+");
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");
  private static final Pattern TOKEN_FORM = Pattern.compile("[A-Za-z0-9._~+/-]+=*");
  private static final int LEAST_TOKEN = 16;
  private static final int MOST_TOKEN = 256;
  private static final int SECRET_BYTES = 32;
  private static final int MAX_GENERATIONS = 64;
  private static final int SHA256_BYTES = 32;
  private static final int MAX_URLS = 9;

  // The order of the group of secp256k1, SEC 2 section 2.4.1: a private key lies below it.
  private static final BigInteger SECP256K1_ORDER =
      new BigInteger("fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141", 16);

  static final ValueType<Boolean> BOOLEAN = new ValueType<>("`true` or `false`", TypedText::isOn);

  static final ValueType<SecretHash> SECRET_HASH =
      new ValueType<>(
          "a master secret's hash as 64 hex digits, not zero",
          text -> SecretHash.of(nonZero(text, SecretHash.BYTES)));

  static final ValueType<WriteConcern> WRITE_CONCERN =
      new ValueType<>("`local`, `one`, `majority` or `all`", ValueType::writeConcern);

  static final ValueType<Boolean> PLAIN_OR_SHA256 =
      new ValueType<>("`plain` or `sha256`", text -> isYes(text, "plain", "sha256"));

  static final ValueType<URI> HTTP_URL =
      new ValueType<>(
          "an absolute http or https URL with a host, without user info or fragment",
          TypedUrl::parse);

  static final ValueType<List<URI>> HTTP_URLS =
      new ValueType<>(
          "up to 9 different absolute http or https URLs with a host, without user info or"
              + " fragment, separated by commas",
          ValueType::httpUrls);

  static final ValueType<URI> BASE_URL =
      new ValueType<>(
          "an absolute http or https URL with a host, without user info, query or fragment; https"
              + " in an enclave",
          ValueType::baseUrl);

  static final ValueType<Wallet> CONTRACT =
      new ValueType<>(
          "an address: 40 hex digits, not all zero",
          text -> Wallet.of(nonZero(text, Wallet.BYTES)));

  static final ValueType<List<Wallet>> WALLETS =
      new ValueType<>(
          "addresses of wallets, separated by commas",
          text -> TypedText.entries(text, TypedAddress::parse));

  static final ValueType<AppId> SERVED_APP =
      new ValueType<>("a whole number from 1 to 2^256 - 1", ValueType::servedApp);

  static final ValueType<SensitiveText> SEED =
      new ValueType<>("32 bytes as 64 hex digits, not all zero", ValueType::seed);

  static final ValueType<SensitiveText> SECP256K1_KEY =
      new ValueType<>(
          "a secp256k1 private key: 64 hex digits, from 1 to below the group's order",
          ValueType::secp256k1Key);

  static final ValueType<SensitiveText> PASSWORD =
      new ValueType<>("printable ASCII", ValueType::password, TypedText::ofPassword);

  static final ValueType<SensitiveText> TOKEN =
      new ValueType<>(
          "16 to 256 characters: letters, digits and `-._~+/`, with `=` at the end",
          ValueType::token);

  static final ValueType<HttpProxy> HTTP_PROXY =
      new ValueType<>(
          "`http://host:port` of an HTTP proxy, with `user:password@` before the host where it wants"
              + " them",
          HttpProxy::parse);

  static final ValueType<ProxyExceptions> PROXY_EXCEPTIONS =
      new ValueType<>(
          "hosts, addresses and CIDR blocks, with or without a port, separated by commas or blanks;"
              + " `*` for all",
          ProxyExceptions::parse);

  static final ValueType<Path> FILE =
      new ValueType<>("the path of a file", TypedPath::parse, TypedText::stripped);

  static final ValueType<Path> DIRECTORY =
      new ValueType<>(
          "the path of a directory that survives restarts", TypedPath::parse, TypedText::stripped);

  static final ValueType<Path> NODE_DIRECTORY =
      new ValueType<>(
          "the path of a directory with a `node.env` that the server's user can read",
          TypedPath::parse,
          TypedText::stripped);

  static final ValueType<List<AddressBlock>> ADDRESS_BLOCKS =
      new ValueType<>(
          "IP addresses or CIDR blocks, IPv4 or IPv6, separated by commas",
          text -> TypedText.entries(text, ValueType::block));

  static final ValueType<List<Custodian>> CUSTODIANS =
      new ValueType<>(
          "2 to 64 of NAME=KEY, separated by commas, no name and no key twice; NAME: 1 to 64"
              + " letters, digits, dots, hyphens and underscores; KEY: a P-384 public key as hex of"
              + " its SubjectPublicKeyInfo (120 bytes) or uncompressed point (97 bytes); or, as `custodian new-key` prints it, a hybrid key",
          ValueType::custodians);

  static final ValueType<List<Measurement>> IMAGES =
      new ValueType<>(
          "PCR0:PCR1:PCR2 of each image, each of 96 hex digits, separated by commas; or the JSON that"
              + " `nitro-cli` prints of them",
          ImageMeasurements::images);

  static final ValueType<Pcr> IMAGE_SIGNER =
      new ValueType<>(
          "a certificate in PEM; or PCR 8 as 96 hex digits, or in the JSON that `nitro-cli` prints",
          ImageMeasurements::signer);

  static final ValueType<String> SHA256 =
      new ValueType<>("a SHA-256 as 64 hex digits", text -> Hex.encode(hex(text, SHA256_BYTES)));

  static final ValueType<List<String>> KEY_PREFIXES =
      new ValueType<>(
          "beginnings of keys, separated by commas; `none` for none", ValueType::keyPrefixes);

  ValueType(String allowed, Function<String, T> parser) {
    this(allowed, parser, TypedText::unquoted);
  }

  ValueType(String allowed, Function<String, T> parser, UnaryOperator<String> cleaner) {
    this(allowed, parser, cleaner, false);
  }

  /** Returns a copy that also accepts {@code none}, whose consequence is {@code meaning}. */
  ValueType<T> orNone(String meaning) {
    return new ValueType<>(allowed + "; or `none` " + meaning, parser, cleaner, true);
  }

  /** Returns whether {@code text} states that the operator does without a value. */
  boolean isNone(String text) {
    return acceptsNone && TypedText.isNone(text);
  }

  /** {@code text} without what surrounds it and is not meant. */
  String cleaned(String text) {
    return cleaner.apply(text);
  }

  /** The value that {@code text}, which is cleaned, stands for. */
  T parse(String text) {
    return parser.apply(text);
  }

  /** Returns the type of a choice between two words, whose value is true for {@code yes}. */
  static ValueType<Boolean> either(String no, String yes) {
    return new ValueType<>("`" + no + "` or `" + yes + "`", text -> isYes(text, yes, no));
  }

  static ValueType<Integer> number(int least, int most) {
    return range("a whole number", least, most, ValueType::digits, Math::toIntExact);
  }

  static ValueType<Integer> bytes(int least, int most) {
    return range("a number of bytes", least, most, NumberWithUnit::bytes, Math::toIntExact);
  }

  static ValueType<Long> bytes(long least, long most) {
    return range("a number of bytes", least, most, NumberWithUnit::bytes, n -> n);
  }

  static ValueType<Duration> seconds(long least, long most) {
    return range(
        "whole seconds",
        least,
        most,
        text -> NumberWithUnit.span(text, 1_000),
        Duration::ofSeconds);
  }

  static ValueType<Duration> millis(long least, long most) {
    return range(
        "whole milliseconds",
        least,
        most,
        text -> NumberWithUnit.span(text, 1),
        Duration::ofMillis);
  }

  private static <T> ValueType<T> range(
      String what,
      long least,
      long most,
      ToLongFunction<String> reader,
      Function<Long, T> convert) {
    return new ValueType<>(
        what + " from " + least + " to " + most,
        text -> {
          long number = reader.applyAsLong(text);
          requireAllowed(number >= least && number <= most);
          return convert.apply(number);
        });
  }

  private static long digits(String text) {
    String digits = NumberWithUnit.withoutExponent(text);
    requireAllowed(DIGITS.matcher(digits).matches());
    return Long.parseLong(digits);
  }

  private static WriteConcern writeConcern(String text) {
    return WriteConcern.of(text.toLowerCase(Locale.ROOT))
        .orElseThrow(() -> new IllegalArgumentException("not allowed"));
  }

  private static boolean isYes(String text, String yes, String no) {
    String lower = text.toLowerCase(Locale.ROOT);
    requireAllowed(lower.equals(yes) || lower.equals(no));
    return lower.equals(yes);
  }

  private static List<URI> httpUrls(String text) {
    List<URI> urls = TypedUrl.parseList(text);
    require(urls.size() <= MAX_URLS, "there are " + urls.size());
    // One that is asked twice would have two votes.
    List<String> providers = urls.stream().map(ValueType::provider).toList();
    for (int i = 0; i < providers.size(); i++) {
      int first = providers.indexOf(providers.get(i));
      require(
          first == i,
          "entries " + (first + 1) + " and " + (i + 1) + " are the same, which would vote twice");
    }
    return urls;
  }

  /** What is the same for two ways to write one URL. */
  private static String provider(URI url) {
    String scheme = url.getScheme().toLowerCase(Locale.ROOT);
    String port = scheme.equals("https") ? ":443" : ":80";
    String authority = url.getRawAuthority().toLowerCase(Locale.ROOT);
    String bare = authority.replaceFirst(":$|" + port + "$", "").replaceFirst("\\.(?=:|$)", "");
    String path = url.getRawPath().replaceFirst("/+$", "");
    return scheme + "://" + bare + path + "?" + url.getRawQuery();
  }

  private static URI baseUrl(String text) {
    URI url = TypedUrl.parse(text);
    require(url.getRawQuery() == null, "there is a query, ?, at its end");
    return url;
  }

  private static SensitiveText password(String text) {
    require(
        text.chars().allMatch(c -> c >= ' ' && c <= '~'),
        "it has a character, such as an umlaut, that Java does not accept in a key "
            + "file's password");
    return new SensitiveText(text);
  }

  private static AppId servedApp(String text) {
    AppId app = AppId.parse(text);
    requireAllowed(!app.equals(AppId.CLUSTER));
    return app;
  }

  private static SensitiveText seed(String text) {
    int digits = text.replaceFirst("^0[xX]", "").length();
    int generations = Math.max(1, digits / (2 * SECRET_BYTES));
    require(
        digits < 2 * SECRET_BYTES
            || (digits % (2 * SECRET_BYTES) == 0 && generations <= MAX_GENERATIONS),
        "it has %s digits, not 64 for each of 1 to %s generations"
            .formatted(digits, MAX_GENERATIONS));
    byte[] bytes = hex(text, generations * SECRET_BYTES);
    for (int generation = 0; generation < generations; generation++) {
      require(
          new BigInteger(1, bytes, generation * SECRET_BYTES, SECRET_BYTES).signum() != 0,
          generations == 1 ? "it is zero" : "its generation " + generation + " is zero");
    }
    return new SensitiveText(text);
  }

  private static SensitiveText secp256k1Key(String text) {
    BigInteger key = new BigInteger(1, hex(text, SECRET_BYTES));
    requireAllowed(key.signum() > 0 && key.compareTo(SECP256K1_ORDER) < 0);
    return new SensitiveText(text);
  }

  /** Says what is wrong with a text that may have to be hidden. */
  private static byte[] nonZero(String text, int bytes) {
    byte[] value = hex(text, bytes);
    require(new BigInteger(1, value).signum() > 0, "it is zero");
    return value;
  }

  private static byte[] hex(String text, int bytes) {
    String digits = text.replaceFirst("^0[xX]", "");
    require(
        digits.length() == 2 * bytes, "it has " + digits.length() + " digits, not " + 2 * bytes);
    require(HEX.matcher(digits).matches(), "it has a character that is not a hex digit");
    return Hex.decode(digits, bytes);
  }

  /** As in RFC 6750, section 2.1, and long enough not to be guessed. */
  private static SensitiveText token(String text) {
    require(
        TOKEN_FORM.matcher(text).matches(),
        "it has a space or another character that is not allowed");
    require(
        text.length() >= LEAST_TOKEN && text.length() <= MOST_TOKEN,
        "it has " + text.length() + " characters");
    return new SensitiveText(text);
  }

  private static List<String> keyPrefixes(String text) {
    // One beginning with a semicolon in it would protect nothing.
    require(text.indexOf(';') < 0, "there is a semicolon in it");
    return TypedText.isNone(text) ? List.of() : TypedText.entries(text, entry -> entry);
  }

  private static AddressBlock block(String text) {
    try {
      return AddressBlock.parse(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidValueException("'" + text + "': " + e.getMessage());
    }
  }

  private static List<Custodian> custodians(String text) {
    List<Custodian> custodians = TypedText.entries(text, ValueType::custodian);
    requireAllowed(KmsConfig.Custody.isGroup(custodians));
    return custodians;
  }

  private static Custodian custodian(String text) {
    try {
      return Custodian.parse(text);
    } catch (IllegalArgumentException e) {
      String name = text.substring(0, Math.max(0, text.indexOf('=')));
      String fault =
          text.contains(Custodian.HYBRID_PREFIX)
              ? " is incomplete or was changed: copy the whole line that 'custodian new-key' printed"
              : " is not a P-384 public key";
      throw new InvalidValueException(
          Custodian.isName(name) ? "the key of " + name + fault : "its name is not valid");
    }
  }

  /** Refuses without a reason: the error says what is allowed. */
  private static void requireAllowed(boolean condition) {
    Require.that(condition, "not allowed");
  }
}
