package dev.keelson.cli.ctl;

import dev.keelson.api.backup.BackupsGrpc;
import dev.keelson.api.backup.CreateBackupRequest;
import dev.keelson.api.backup.CreateBackupResponse;
import dev.keelson.api.console.RightsRequest;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.cli.ctl.print.Format;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** {@code snapshot backup}: makes the members write a full backup to their --backup-dir. */
final class SnapshotBackupCommand implements CtlCommand {
  private static final Flag ACCEPT_ROLLBACK =
      Flag.on(
          "accept-rollback", "stop reporting the writes that a start from older disks has lost");

  @Override
  public String name() {
    return "snapshot backup";
  }

  @Override
  public String synopsis() {
    return "";
  }

  @Override
  public String summary() {
    return "write a full backup to the members' --backup-dir now";
  }

  @Override
  public List<Flag> flags() {
    return List.of(ACCEPT_ROLLBACK);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords(
        "snapshot backup takes no arguments; to write a file, use snapshot save");
    var request =
        CreateBackupRequest.newBuilder()
            .setAcceptRollback(arguments.isOn(ACCEPT_ROLLBACK.name()))
            .build();
    var timeout =
        arguments.isGiven("command-timeout")
            ? session.settings().commandTimeout()
            : SnapshotSaveCommand.NO_LIMIT;
    var patient = session.with(session.settings().within(timeout));
    var results =
        Endpoints.askAll(
            members(session).stream().map(patient::at).toList(),
            (_, member) -> create(request, member));
    Endpoints.sayFailures(results, "Failed to back up ", session);
    var responses = Endpoints.answers(results);
    var written = responses.stream().filter(response -> !response.getFile().isEmpty()).toList();
    written.forEach(
        response ->
            session
                .out()
                .escapedLine(
                    "Backup %s written to %s by member %x"
                        .formatted(
                            response.getFile(),
                            response.getLocation(),
                            response.getHeader().getMemberId())));
    if (responses.size() < results.size()) {
      return CtlException.FAILED;
    }
    if (written.isEmpty()) {
      throw CtlException.failed(
          responses.stream().allMatch(response -> response.getLocation().isEmpty())
              ? "no backup was written, because the members have no --backup-dir. Use snapshot save"
              : "no backup was written, because only the leader writes to a shared location. Check"
                  + " that --endpoints reaches the leader, and that the leader has --backup-dir");
    }
    return 0;
  }

  /** One address of each member that responds. The backup itself has no timeout. */
  private static List<Advertised> members(Session session) throws CtlException {
    var list =
        session.read(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build());
    long clusterId = list.getHeader().getClusterId();
    var addresses = new ArrayList<Session>();
    session.settings().endpoints().forEach(url -> addresses.add(session.at(List.of(url))));
    Advertised.in(list).forEach(url -> addresses.add(session.at(url)));
    var urls = new HashMap<Long, String>();
    for (var asked :
        Endpoints.askAll(
            addresses,
            (_, one) ->
                one.readLocally(InspectGrpc.getRightsMethod(), RightsRequest.getDefaultInstance())
                    .getHeader())) {
      asked.answer().ifPresent(header -> urls.putIfAbsent(header.getMemberId(), asked.endpoint()));
    }
    if (urls.isEmpty()) {
      throw unsupported();
    }
    var members = new ArrayList<Advertised>();
    for (var member : list.getMembersList()) {
      String url = urls.get(member.getID());
      if (url == null) {
        session.terminal().say("Warning: member %x does not respond".formatted(member.getID()));
      } else {
        members.add(new Advertised(url, member, clusterId));
      }
    }
    return members;
  }

  private static CreateBackupResponse create(CreateBackupRequest request, Session member)
      throws CtlException {
    // A stream is not retried, so the command ends if the member stops.
    try (var call = Stream.local(member.client().raw(), BackupsGrpc.getCreateMethod(), 1)) {
      call.sendLast(request);
      return call.next(member.settings().commandTimeout())
          .orElseThrow(() -> CtlException.failed(Failures.TOO_LATE));
    } catch (Stream.Ended e) {
      throw e.status().getCode() == Status.Code.UNIMPLEMENTED
          ? unsupported()
          : CtlException.failed(Failures.line(member.call().program(), e.status()));
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  private static CtlException unsupported() {
    return CtlException.failed("snapshot backup requires members of Keelson 0.3.0 or later");
  }
}
