package io.novakms.client.wildfly;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads the annotations of a class and its members without loading the class, which might lack its
 * superclass. The format is that of the Java Virtual Machine Specification, chapter 4.
 */
final class ClassFile {
  private final DataInputStream in;
  private final Set<String> annotations = new HashSet<>();
  private String[] texts;

  private ClassFile(byte[] file) {
    this.in = new DataInputStream(new ByteArrayInputStream(file));
  }

  /**
   * Returns the descriptors of the runtime annotations, such as {@code Ljava/lang/Deprecated;}. A
   * damaged file has none, because WildFly skips it too.
   */
  static Set<String> annotations(byte[] file) {
    try {
      return new ClassFile(file).read();
    } catch (IOException | IndexOutOfBoundsException e) {
      return Set.of();
    }
  }

  private Set<String> read() throws IOException {
    in.skipNBytes(8); // The magic number and the version.
    readConstants();
    in.skipNBytes(6); // The flags, the class and its superclass.
    in.skipNBytes(2L * in.readUnsignedShort()); // The interfaces.
    readMembers(); // The fields.
    readMembers(); // The methods.
    readAttributes();
    return annotations;
  }

  /** Section 4.4 lists the tags. */
  private void readConstants() throws IOException {
    texts = new String[in.readUnsignedShort()];
    int index = 1;
    while (index < texts.length) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case 1 -> texts[index] = in.readUTF();
        case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
        case 5, 6 -> in.skipNBytes(8);
        default -> throw new IOException("unknown kind of constant: " + tag);
      }
      index += tag == 5 || tag == 6 ? 2 : 1;
    }
  }

  private void readMembers() throws IOException {
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      in.skipNBytes(6); // The flags, the name and the type.
      readAttributes();
    }
  }

  private void readAttributes() throws IOException {
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      String name = texts[in.readUnsignedShort()];
      long length = Integer.toUnsignedLong(in.readInt());
      if ("RuntimeVisibleAnnotations".equals(name)) {
        readAnnotations();
      } else if ("RuntimeVisibleParameterAnnotations".equals(name)) {
        for (int parameters = in.readUnsignedByte(); parameters > 0; parameters--) {
          readAnnotations();
        }
      } else {
        in.skipNBytes(length);
      }
    }
  }

  private void readAnnotations() throws IOException {
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      annotations.add(readAnnotation());
    }
  }

  private String readAnnotation() throws IOException {
    String type = texts[in.readUnsignedShort()];
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      in.skipNBytes(2); // The element's name.
      skipValue();
    }
    return type;
  }

  private void skipValue() throws IOException {
    switch (in.readUnsignedByte()) {
      case '@' -> readAnnotation();
      case 'e' -> in.skipNBytes(4);
      case '[' -> {
        for (int left = in.readUnsignedShort(); left > 0; left--) {
          skipValue();
        }
      }
      default -> in.skipNBytes(2);
    }
  }
}
