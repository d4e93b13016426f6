package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import java.util.List;

/** Common parts of the commands that change members. */
interface MemberCommand extends CtlCommand {
  Flag PEER_URLS = Flag.text("peer-urls", "", "comma-separated peer URLs of the member");

  @Override
  default List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON, Format.PROTOBUF);
  }

  /** The member id, which is the only argument of most of them. */
  static long id(Arguments arguments) throws CtlException {
    return Ids.member(arguments.onlyWord("member ID is not provided"));
  }

  static List<String> peerUrls(Arguments arguments) throws CtlException {
    List<String> urls = arguments.items(PEER_URLS.name());
    if (urls.isEmpty()) {
      throw CtlException.badArgs("member peer urls not provided (--peer-urls=http://host:2380)");
    }
    return urls;
  }
}
