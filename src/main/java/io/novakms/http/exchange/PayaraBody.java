package io.novakms.http.exchange;

import jakarta.servlet.ServletRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * The body of a request on Payara, read from the memory into which the server received it. Payara
 * uses that memory again as soon as the body is read, though the connection's next requests may
 * stand behind it: they were lost, or were what others sent meanwhile. What is read here is never
 * used again. For one thread at a time.
 */
final class PayaraBody extends InputStream {
  /** From Payara's request to what has arrived of its body. */
  private static final List<NamedMethod> ARRIVED = NamedMethod.ofGrizzly("getInputBuffer");

  private static final NamedMethod WAIT_FOR_BYTE = new NamedMethod("readByte");
  private static final NamedMethod TAKE = new NamedMethod("readBuffer");
  private static final NamedMethod REMAINING = new NamedMethod("remaining");
  private static final NamedMethod GET = new NamedMethod("get", byte[].class, int.class, int.class);

  private final Object arriving;
  private Object taken;

  private PayaraBody(Object arriving) throws ReflectiveOperationException {
    this.arriving = arriving;
    this.taken = TAKE.call(arriving);
  }

  /**
   * The body of {@code request}, of which nothing was read.
   *
   * @throws ReflectiveOperationException where Payara has other classes than it had
   */
  static PayaraBody of(ServletRequest request) throws ReflectiveOperationException {
    return new PayaraBody(Connections.follow(Connections.unwrapped(request), ARRIVED));
  }

  /** Verifies that Payara's class of requests leads to every method that this class calls. */
  static void requireMethods(Class<?> request) throws NoSuchMethodException {
    Class<?> input = ConnectionMethods.follow(request, ARRIVED);
    WAIT_FOR_BYTE.returnTypeIn(input);
    Class<?> buffer = TAKE.returnTypeIn(input);
    REMAINING.returnTypeIn(buffer);
    GET.returnTypeIn(buffer);
  }

  @Override
  public int available() throws IOException {
    return (int) call(REMAINING, taken);
  }

  @Override
  public int read() throws IOException {
    if (available() == 0) {
      int first = (int) call(WAIT_FOR_BYTE, arriving);
      taken = call(TAKE, arriving);
      return first;
    }
    byte[] one = new byte[1];
    call(GET, taken, one, 0, 1);
    return one[0] & 0xff;
  }

  @Override
  public int read(byte[] to, int offset, int count) throws IOException {
    if (count == 0) {
      return 0;
    }
    if (available() == 0) {
      int first = read();
      if (first < 0) {
        return -1;
      }
      to[offset] = (byte) first;
      return 1;
    }
    int read = Math.min(count, available());
    call(GET, taken, to, offset, read);
    return read;
  }

  private static Object call(NamedMethod method, Object on, Object... arguments)
      throws IOException {
    try {
      return method.call(on, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IOException("the body could not be read", e);
    }
  }
}
