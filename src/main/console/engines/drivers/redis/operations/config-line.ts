/** Finds and changes the line that decides a setting, without CONFIG REWRITE, which would save all running values. */
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { besideServer } from '#console/operations/deployment'
import { editLine, runOn, type OnHost } from '#console/operations/set/file-line'
import type { RedisContext } from './control'

const SYNONYMS = ['(replica|slave)', '(listpack|ziplist)', '(busy-reply-threshold|lua-time-limit)']

/** A regular expression for all names of a setting. */
export const spellingsOf = (name: string): string =>
  SYNONYMS.reduce((pattern, synonyms) => pattern.replace(new RegExp(synonyms), synonyms), name)

const patternOf = (spellings: string): string => `^[ \t]*["']?(${spellings})["']?[ \t]`

/** Prints `FILE<tab>SECONDS` since each file changed, and `FILE<tab>LINE` in the order in which the server reads. */
const showScript = (names: readonly string[]): string => String.raw`${PRIVILEGES}
show() (
  real=$(as_reader "$1" readlink -f "$1") && content=$(as_reader "$1" cat "$1") || { echo "$1 cannot be read."; exit 1; }
  [ "$2" -le 10 ] || exit 1
  printf '%s\t%s\n' "$real" $(($(date +%s) - $(as_reader "$1" stat -Lc %Y "$1")))
  printf '%s\n' "$content" | grep -iE ${shellQuote(patternOf(['include', ...names.map(spellingsOf)].join('|')))} |
    while IFS= read -r line; do
      included=$(printf %s "$line" | tr -d "\"'\r" | sed -nE 's/^\s*include\s+(.*\S)\s*$/\1/Ip')
      [ -n "$included" ] || { printf '%s\t%s\n' "$real" "$line"; continue; }
      case $included in
        /*[*?[]*) [ -r "$(dirname "$included")" ] || { echo "$included cannot be listed."; exit 1; }
          IFS=; for file in $included; do [ ! -e "$file" ] || show "$file" $(($2 + 1)) || exit 1; done ;;
        /*) show "$included" $(($2 + 1)) ;;
        *) echo "The included path $included is not absolute."; false ;;
      esac || exit 1
    done
)`

export interface SavedLine {
  /** The file with the line that wins, or else the main file. Links are resolved. */
  readonly file: string
  /** As it is written. Null if no file has the setting. */
  readonly line: string | null
}

export interface SavedLines {
  readonly mainFile: string
  /** Since any of the files last changed. */
  readonly ageSeconds: number
  lineOf(name: string): SavedLine
}

/** The lines of `names` leave the host, so none may be a secret. `file` is the main file of a running server. */
export async function readLines(
  context: RedisContext,
  member: OnHost,
  file: string,
  names: readonly string[],
): Promise<SavedLines> {
  const script = `export LC_ALL=C\n${showScript(names)}\nshow ${shellQuote(file)} 0`
  const output = await runOn(context, member, besideServer(member.service, script))
  const rows = Array.from(output.matchAll(/^(\/[^\t\n]*)\t([^\n]*)/gm), ([, at = '', line = '']) => ({
    file: at,
    line,
  }))
  const mainFile = rows[0]?.file ?? file
  return {
    mainFile,
    ageSeconds: Math.min(...rows.flatMap(({ line }) => (/^-?\d+$/.test(line) ? Number(line) : []))),
    lineOf: (name) =>
      rows.findLast(({ line }) => new RegExp(patternOf(spellingsOf(name)), 'i').test(line)) ?? {
        file: mainFile,
        line: null,
      },
  }
}

export const valueIn = (line: string): string =>
  line
    .trim()
    .replace(/^\S+\s+/, '')
    .replace(/^(["'])(.*)\1$/, '$2')

/** Replaces the last line of the setting in that file, appends it, or removes it with null. It may be repeated. */
export const writeLine = (context: RedisContext, member: OnHost, name: string, saved: SavedLine): Promise<void> =>
  editLine(context, member, { ...saved, pattern: patternOf(spellingsOf(name)) })
