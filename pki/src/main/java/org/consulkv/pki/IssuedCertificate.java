package org.consulkv.pki;

import java.math.BigInteger;
import java.time.Instant;

/// A new certificate, with the fields for which callers would otherwise parse it.
public record IssuedCertificate(
    String pem, BigInteger serialNumber, Instant notBefore, Instant notAfter) {}
