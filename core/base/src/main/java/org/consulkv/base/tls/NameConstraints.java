package org.consulkv.base.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.consulkv.net.HostNames;

/// Applies the name constraints of an authority (RFC 5280, section 4.2.1.10). The JDK's path
/// validation omits those of the root, and lets a wildcard cover an excluded name.
final class NameConstraints {
  private static final String OID = "2.5.29.30";
  private static final int EXCLUDED_SUBTREES = 1;
  private static final int DIRECTORY_NAME = 4;

  private NameConstraints() {}

  /// @throws CertificateException if the authority may not certify one of the leaf's names
  static void verify(X509Certificate authority, X509Certificate leaf) throws CertificateException {
    byte[] extension = authority.getExtensionValue(OID);
    if (extension == null) {
      return;
    }
    byte[] constraints = Element.in(extension).getFirst().content;
    X509CertSelector selector = new X509CertSelector();
    try {
      selector.setNameConstraints(constraints); // also ensures the structure that is read below
    } catch (IOException e) {
      throw new CertificateException("malformed name constraints: " + e.getMessage(), e);
    }
    // Without a name of a constrained type, the JDK would take the common name for a host name.
    boolean applies = false;
    boolean coversExcluded = false;
    for (Element subtrees : Element.in(constraints).getFirst().children()) {
      for (Element subtree : subtrees.children()) {
        Element base = subtree.children().getFirst();
        applies |= base.tag == DIRECTORY_NAME || HostNames.hasName(leaf, base.tag);
        coversExcluded |=
            subtrees.tag == EXCLUDED_SUBTREES
                && base.tag == HostNames.DNS_NAME
                && HostNames.matches(leaf, new String(base.content, StandardCharsets.US_ASCII));
      }
    }
    if (coversExcluded || (applies && !selector.match(leaf))) {
      throw new CertificateException("name constraints do not allow the certificate's names");
    }
  }

  /// A value in well-formed DER, with the number of its tag.
  private static final class Element {
    final int tag;
    final byte[] content;

    Element(int tag, byte[] content) {
      this.tag = tag;
      this.content = content;
    }

    List<Element> children() {
      return in(content);
    }

    static List<Element> in(byte[] der) {
      List<Element> elements = new ArrayList<>();
      for (int at = 0; at < der.length; ) {
        int tag = der[at++] & 0x1f;
        int first = der[at++];
        int length = Math.max(first, 0);
        for (int left = first < 0 ? first & 0x7f : 0; left > 0; left--) {
          length = length << 8 | (der[at++] & 0xff);
        }
        elements.add(new Element(tag, Arrays.copyOfRange(der, at, at + length)));
        at += length;
      }
      return elements;
    }
  }
}
