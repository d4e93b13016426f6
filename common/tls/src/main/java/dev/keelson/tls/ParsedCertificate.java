package dev.keelson.tls;

import static dev.keelson.tls.DerReader.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.math.BigInteger;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Date;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * A certificate that was parsed by Go's rules. The JDK's parser differs in both directions: it
 * rejects empty names, and it ignores malformed extensions that are not critical.
 */
@SuppressWarnings({"serial", "JavaUtilDate"}) // Certificates are serialized as their encoding.
final class ParsedCertificate extends X509Certificate {
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final Pattern TIME =
      Pattern.compile("(\\d{4})(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)?(Z|[+-](?!0000)\\d{4})");

  private final byte[] encoded;
  private final byte[] signed;
  private final byte[] algorithm;
  private final String algorithmOid;
  private final byte[] signature;
  private final int version;
  private final BigInteger serial;
  private final DistinguishedName issuer;
  private final DistinguishedName subject;
  private final Instant notBefore;
  private final Instant notAfter;
  private final CertificateKey key;
  private final CertificateExtensions extensions;

  private ParsedCertificate(byte[] der) throws IOException {
    encoded = der;
    var file = new DerReader(der);
    var outer = file.sequence();
    require(!file.hasNext(), "trailing data");
    var body = outer.next(DerElement.SEQUENCE);
    signed = body.encoded();
    algorithm = outer.next(DerElement.SEQUENCE).content();
    algorithmOid = new DerReader(algorithm).oid();
    signature = outer.wholeBytes();

    var fields = new DerReader(body.content());
    long number =
        fields.nextIs(DerElement.CONTEXT)
            ? fields.enter(DerElement.CONTEXT).number(DerElement.INTEGER)
            : 0;
    require(number >= 0 && number <= 2, "invalid version");
    version = (int) number + 1;
    serial = fields.integer(DerElement.INTEGER);
    require(serial.signum() >= 0, "negative serial number");
    require(
        Arrays.equals(fields.next(DerElement.SEQUENCE).content(), algorithm),
        "the two signature algorithms differ");
    issuer = DistinguishedName.read(fields);
    var validity = fields.sequence();
    notBefore = time(validity.next());
    notAfter = time(validity.next());
    subject = DistinguishedName.read(fields);
    key = new CertificateKey(fields.next(DerElement.SEQUENCE));
    fields.optional(0x81); // the issuer's and the subject's unique identifiers
    fields.optional(0x82);
    extensions =
        new CertificateExtensions(
            version == 3 && fields.nextIs(DerElement.CONTEXT + 3)
                ? fields.enter(DerElement.CONTEXT + 3).sequence()
                : new DerReader(new byte[0]));
  }

  static ParsedCertificate of(byte[] der) throws CertificateParsingException {
    try {
      return new ParsedCertificate(der);
    } catch (IOException | DateTimeException e) {
      throw new CertificateParsingException(e.getMessage(), e);
    }
  }

  static ParsedCertificate of(X509Certificate certificate) throws CertificateParsingException {
    try {
      return certificate instanceof ParsedCertificate parsed
          ? parsed
          : of(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new CertificateParsingException(e.getMessage(), e);
    }
  }

  private static Instant time(DerElement element) throws IOException {
    String text = new String(element.content(), ISO_8859_1);
    boolean isShort = element.tag() == UTC_TIME;
    String century = text.compareTo("50") < 0 ? "20" : "19";
    var parts = TIME.matcher(isShort ? century + text : text);
    require(
        parts.matches()
            && (isShort || (element.tag() == GENERALIZED_TIME && parts.group(6) != null)),
        "invalid time");
    var n = new int[6];
    Arrays.setAll(n, i -> parts.group(i + 1) == null ? 0 : Integer.parseInt(parts.group(i + 1)));
    return LocalDateTime.of(n[0], n[1], n[2], n[3], n[4], n[5])
        .toInstant(ZoneOffset.of(parts.group(7)));
  }

  DistinguishedName issuer() {
    return issuer;
  }

  DistinguishedName subject() {
    return subject;
  }

  Instant notBefore() {
    return notBefore;
  }

  Instant notAfter() {
    return notAfter;
  }

  CertificateKey key() {
    return key;
  }

  CertificateExtensions extensions() {
    return extensions;
  }

  /** Throws an exception if the signature algorithm or the key type is not accepted. */
  boolean isSignedBy(CertificateKey signer) throws IOException {
    return signer.hasSigned(algorithm, signed, signature);
  }

  // ---- For the TLS engines ----------------------------------------------------------------------

  @Override
  public byte[] getEncoded() {
    return encoded.clone();
  }

  @Override
  public PublicKey getPublicKey() {
    return key.key().orElseGet(() -> new UnsupportedKey(key));
  }

  /** Lets a handshake reach the verifier, which explains the rejection. */
  private record UnsupportedKey(CertificateKey key) implements PublicKey {
    @Override
    public String getAlgorithm() {
      return "unsupported";
    }

    @Override
    public String getFormat() {
      return "X.509";
    }

    @Override
    public byte[] getEncoded() {
      return key.encoded().clone();
    }
  }

  @Override
  public void verify(PublicKey signer) throws SignatureException {
    try {
      require(
          isSignedBy(new CertificateKey(DerElement.of(signer.getEncoded()))), "invalid signature");
    } catch (IOException e) {
      throw new SignatureException(e.getMessage(), e);
    }
  }

  @Override
  public void verify(PublicKey signer, String provider) throws SignatureException {
    verify(signer);
  }

  @Override
  public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
    checkValidity(new Date());
  }

  @Override
  public void checkValidity(Date date)
      throws CertificateExpiredException, CertificateNotYetValidException {
    if (date.toInstant().isAfter(notAfter)) {
      throw new CertificateExpiredException("valid until " + notAfter);
    }
    if (date.toInstant().isBefore(notBefore)) {
      throw new CertificateNotYetValidException("valid from " + notBefore);
    }
  }

  @Override
  public int getVersion() {
    return version;
  }

  @Override
  public BigInteger getSerialNumber() {
    return serial;
  }

  @Override
  public X500Principal getIssuerX500Principal() {
    return issuer.principal();
  }

  @Override
  public X500Principal getSubjectX500Principal() {
    return subject.principal();
  }

  @Override
  @SuppressWarnings("deprecation")
  public Principal getIssuerDN() {
    return issuer.principal();
  }

  @Override
  @SuppressWarnings("deprecation")
  public Principal getSubjectDN() {
    return subject.principal();
  }

  @Override
  public Date getNotBefore() {
    return Date.from(notBefore);
  }

  @Override
  public Date getNotAfter() {
    return Date.from(notAfter);
  }

  @Override
  public byte[] getTBSCertificate() {
    return signed.clone();
  }

  @Override
  public byte[] getSignature() {
    return signature.clone();
  }

  @Override
  public String getSigAlgName() {
    return algorithmOid;
  }

  @Override
  public String getSigAlgOID() {
    return algorithmOid;
  }

  @Override
  public byte @Nullable [] getSigAlgParams() {
    int start = Der.oid(algorithmOid).length;
    return start < algorithm.length ? Arrays.copyOfRange(algorithm, start, algorithm.length) : null;
  }

  @Override
  public boolean @Nullable [] getIssuerUniqueID() {
    return null;
  }

  @Override
  public boolean @Nullable [] getSubjectUniqueID() {
    return null;
  }

  @Override
  public boolean @Nullable [] getKeyUsage() {
    var usage = new boolean[9];
    for (int bit = 0; bit < usage.length; bit++) {
      usage[bit] = extensions.hasKeyUsage(bit);
    }
    return extensions.hasKeyUsage() ? usage : null;
  }

  @Override
  public int getBasicConstraints() {
    return extensions.isCa() ? (int) Math.min(extensions.maxPathLength(), Integer.MAX_VALUE) : -1;
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    return !extensions.unsupportedCritical().isEmpty();
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    return new HashSet<>(extensions.critical());
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    var oids = new HashSet<>(extensions.values().keySet());
    oids.removeAll(extensions.critical());
    return oids;
  }

  @Override
  public byte @Nullable [] getExtensionValue(String oid) {
    byte[] value = extensions.values().get(oid);
    return value == null ? null : Der.octets(value);
  }

  @Override
  public String toString() {
    return "certificate of '" + subject + "'";
  }
}
