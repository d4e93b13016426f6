package dev.keelson.bench.suite;

/** How the page looks: light and dark, on a phone and in print. */
final class PageStyle {
  /**
   * Blue and orange of Okabe and Ito, which people who see few colours can tell apart, too; in the
   * dark their light pair.
   */
  private static final String CSS =
      """
      :root { color-scheme: light dark; --own: #0072b2; --peer: #c2500a; --native: #007a5a;
        --text: #1c1f23;
        --faint: #62686f; --line: #d9dde1; --back: #ffffff; --box: #f4f6f8 }
      @media (prefers-color-scheme: dark) {
        :root { --own: #56b4e9; --peer: #f0a030; --native: #3fc79a;
          --text: #e6e8ea; --faint: #9aa2aa;
          --line: #3a4046; --back: #15181b; --box: #1f2428 }
      }
      * { box-sizing: border-box }
      body { margin: 0; background: var(--back); color: var(--text);
        font: 16px/1.5 system-ui, sans-serif }
      main { max-width: 920px; margin: 0 auto; padding: 16px }
      h1 { font-size: 1.7rem; margin: .5rem 0 }
      h2 { font-size: 1.3rem; margin: 2.2rem 0 .3rem }
      h3 { font-size: 1rem; margin: 1.6rem 0 0 }
      p { margin: .3rem 0 .8rem }
      code, pre { font: .85em/1.5 ui-monospace, monospace; overflow-wrap: anywhere }
      pre { background: var(--box); padding: 12px; border-radius: 6px; white-space: pre-wrap }
      .stores { list-style: none; padding: 0 }
      .own b { color: var(--own) }
      .peer b { color: var(--peer) }
      .native b, tr.native td:nth-child(2) { color: var(--native); font-weight: 600 }
      .bar.native i { background: var(--native) }
      svg path.native { stroke: var(--native) }
      svg text.native { fill: var(--native) }
      .warning { border-left: 4px solid var(--peer); background: var(--box); padding: 8px 12px;
        white-space: pre-wrap; overflow-wrap: anywhere }
      .bars .load { margin-top: .6rem; font-weight: 600; font-size: .9rem }
      .bar { display: flex; align-items: center; font-size: .85rem; height: 1.35rem }
      .bar span { flex: 0 0 6.5rem; color: var(--faint) }
      .bar i { height: .8rem; min-width: 2px; border-radius: 2px; background: var(--peer) }
      .bar.own i { background: var(--own) }
      .bar b { margin-left: 6px; font-variant-numeric: tabular-nums }
      .wide { overflow-x: auto }
      .wide svg { min-width: 640px }
      .pair { display: grid; grid-template-columns: repeat(auto-fit, minmax(320px, 1fr)); gap: 8px }
      svg { display: block; width: 100%; height: auto; font: 12px system-ui, sans-serif }
      svg text { fill: var(--text) }
      svg .title { font-weight: 600 }
      svg .tick, svg text.mark { fill: var(--faint) }
      svg text.mark { font-size: 10px }
      svg .grid, svg path.mark { stroke: var(--line); fill: none }
      svg path.mark { stroke-dasharray: 2 3 }
      svg path.line { fill: none; stroke-width: 2; stroke-linejoin: round; stroke-linecap: round }
      svg path.own { stroke: var(--own) }
      svg path.peer { stroke: var(--peer) }
      svg path.tail { stroke-dasharray: 5 5; stroke-width: 1.6 }
      svg text.own { fill: var(--own) }
      svg text.peer { fill: var(--peer) }
      table { border-collapse: collapse; font-size: .85rem; font-variant-numeric: tabular-nums;
        margin: .6rem 0 }
      th, td { padding: 3px 10px; text-align: right; white-space: nowrap }
      th:first-child, td:first-child, .loads td:nth-child(2) { text-align: left }
      th { color: var(--faint); font-weight: 600; border-bottom: 1px solid var(--line) }
      tr.own td:nth-child(2) { color: var(--own); font-weight: 600 }
      tr.peer td:nth-child(2) { color: var(--peer); font-weight: 600 }
      tr.ratio td { color: var(--faint); border-bottom: 1px solid var(--line) }
      """;

  private PageStyle() {}

  /**
   * The page up to its first heading.
   *
   * @param title without markup
   */
  static String head(String title) {
    return """
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>%s</title>
    <style>
    %s</style>
    <main>
    """
        .formatted(title, CSS);
  }
}
