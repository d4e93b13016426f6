package dev.keelson.server.config;

import dev.keelson.tls.CipherSuites;
import dev.keelson.tls.TlsSettings.Protocols;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads versions and cipher suites of TLS by the names that etcd's flags have for them. */
record ProtocolsBuilder(TypedSettings typed) {
  private static final String TLS_1_2 = "TLSv1.2";
  private static final String TLS_1_3 = "TLSv1.3";

  Protocols protocols() throws ConfigException {
    boolean from13 = version(Flag.TLS_MIN_VERSION).filter(TLS_1_3::equals).isPresent();
    boolean upTo12 = version(Flag.TLS_MAX_VERSION).filter(TLS_1_2::equals).isPresent();
    if (from13 && upTo12) {
      throw typed.refuse(Flag.TLS_MAX_VERSION, "is below --tls-min-version, which is TLS1.3");
    }
    var suites = suites();
    if (from13 && !suites.isEmpty()) {
      throw typed.refuse(
          Flag.CIPHER_SUITES,
          "applies only to TLS 1.2, which --tls-min-version=TLS1.3 disables; remove one of"
              + " the flags");
    }
    List<String> versions =
        from13 ? List.of(TLS_1_3) : upTo12 ? List.of(TLS_1_2) : List.of(TLS_1_2, TLS_1_3);
    return new Protocols(versions, suites);
  }

  private Optional<String> version(Flag flag) throws ConfigException {
    return switch (typed.word(flag)) {
      case "" -> Optional.empty();
      case "tls1.2" -> Optional.of(TLS_1_2);
      case "tls1.3" -> Optional.of(TLS_1_3);
      default -> throw typed.refuse(flag, "must be 'TLS1.2' or 'TLS1.3'");
    };
  }

  private List<String> suites() throws ConfigException {
    var suites = new ArrayList<String>();
    for (String name : typed.list(Flag.CIPHER_SUITES)) {
      suites.add(
          CipherSuites.find(name)
              .orElseThrow(
                  () ->
                      typed.refuse(
                          Flag.CIPHER_SUITES, "'" + name + "' is not a known cipher suite")));
    }
    return suites;
  }
}
