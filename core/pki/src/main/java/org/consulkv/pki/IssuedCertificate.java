package org.consulkv.pki;

import java.math.BigInteger;
import java.time.Instant;

/// A new certificate, with its serial number and validity, so that callers need not parse it.
public record IssuedCertificate(
    String pem, BigInteger serialNumber, Instant notBefore, Instant notAfter) {}
