package org.consulkv.mesh.ca;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.Quoting;
import org.consulkv.net.Ascii;
import org.consulkv.pki.SigningRequest;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.security.spiffe.SpiffeIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The request of an agent of HashiCorp Consul for its own certificate, or for that of a service.
///
/// Only the key and the alternative names of a request are trusted; the server builds the SPIFFE
/// id.
///
/// @param host the trust domain in its SPIFFE id. An agent that starts does not know it yet.
/// @param name of the node or the service
public record LeafRequest(
    SigningRequest request, boolean forAgent, String host, String datacenter, String name) {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.connect");
  private static final int MAX_NAMES = 100;
  private static final int MAX_DNS_NAME = 253;

  /// A wildcard is the whole first label, so that all verifiers agree on what it matches.
  private static final Pattern DNS_NAME =
      Pattern.compile("(\\*\\.)?[\\w-]{1,63}(\\.[\\w-]{1,63})*");

  /// @throws ApiException if the request is malformed, or names neither a service nor an agent
  public static LeafRequest parse(String pem) {
    SigningRequest request;
    try {
      request = SigningRequest.parse(pem);
    } catch (GeneralSecurityException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
    if (request.uris().size() != 1) {
      throw invalid("it must have exactly one URI");
    }
    if (request.dnsNames().size() + request.addresses().size() > MAX_NAMES) {
      throw invalid("it has more than " + MAX_NAMES + " names and addresses");
    }
    Matcher agent = SpiffeIds.AGENT.matcher(request.uris().getFirst());
    boolean forAgent = agent.matches();
    Matcher id = forAgent ? agent : SpiffeIds.SERVICE.matcher(request.uris().getFirst());
    if (!id.matches()) {
      throw invalid(
          "its URI is not the SPIFFE id of a client agent, or of a service in the default"
              + " namespace");
    }
    try {
      String name = SpiffeIds.name(id);
      return new LeafRequest(request, forAgent, id.group("host"), id.group("dc"), name);
    } catch (IllegalArgumentException _) {
      throw invalid("its URI is malformed");
    }
  }

  Permission permission() {
    return Permission.of(forAgent ? Resource.NODE : Resource.SERVICE, Access.WRITE, name);
  }

  /// Returns the SPIFFE id for the certificate.
  ///
  /// @throws ApiException if the request is for another cluster or datacenter
  String uri(String trustDomain, String ownDatacenter) {
    if (!Ascii.same(datacenter, ownDatacenter)) {
      throw invalid("it is for another datacenter than " + ownDatacenter);
    }
    if (forAgent) {
      return SpiffeIds.ofAgent(trustDomain, ownDatacenter, name);
    }
    if (!Ascii.same(host, trustDomain)) {
      throw invalid("it is for another trust domain than " + trustDomain);
    }
    return SpiffeIds.ofService(trustDomain, ownDatacenter, name);
  }

  List<String> addresses() {
    return forAgent ? request.addresses().stream().distinct().toList() : List.of();
  }

  /// Returns the requested DNS names that the certificate may have. Consul's agents trust this
  /// authority for servers, so these are never the names of servers. Others are left out instead of
  /// refused: an agent or gateway that has them from Consul must be able to renew.
  ///
  /// @param domain that of `server.DATACENTER.DOMAIN`
  /// @param gateway whether the service is an ingress gateway; other services get no names
  List<String> dnsNames(String ownDatacenter, String domain, boolean gateway) {
    List<String> granted = new ArrayList<>();
    for (String requested : request.dnsNames()) {
      String host = requested.replaceFirst("\\.$", "");
      if ((forAgent || gateway)
          && host.length() <= MAX_DNS_NAME
          && DNS_NAME.matcher(host).matches()
          && !matchesServer(Ascii.lower(host), ownDatacenter, Ascii.lower(domain))) {
        granted.add(host);
      } else if (!host.equals("*.ingress.*")) { // Every gateway asks for it. It matches nothing.
        LOG.atWarn()
            .addKeyValue(forAgent ? "node" : "service", name)
            .addKeyValue("dns_name", Quoting.go(requested))
            .log(
                "omitted a DNS name from a certificate: it is invalid, reserved for servers, or of"
                    + " a service that is not an ingress gateway");
      }
    }
    return granted.stream().distinct().toList();
  }

  /// Agents may have another domain than this server, so their own datacenter is reserved in all.
  private boolean matchesServer(String host, String ownDatacenter, String domain) {
    String server = "((.*\\.)?server|\\*)\\.";
    // The name under which DNS publishes gateways. Only a datacenter `ingress` would collide.
    String otherDatacenter = forAgent ? "[^.]+" : "(?!(?<=^\\*\\.)ingress\\.)[^.]+";
    return host.matches(server + Pattern.quote(ownDatacenter) + "\\..+")
        || host.matches(server + otherDatacenter + "\\.(consul|" + Pattern.quote(domain) + ")");
  }

  static ApiException invalid(String problem) {
    return new ApiException(ErrorKind.BAD_REQUEST, "invalid certificate request: " + problem);
  }
}
