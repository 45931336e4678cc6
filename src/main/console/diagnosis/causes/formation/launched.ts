/** Reads how a member is started. The host filters by the names of the settings, so that no other value leaves it. */
import type { Service } from '#contract/operation-settings'
import { shellQuote } from '#main/ssh/shell'
import type { Launched } from '#console/engines/formation'
import { factsOf } from '#console/hosts/detection/probe'
import type { Startup } from '#console/hosts/places/place'

const LIMITS = { filesMax: 4, linesMax: 300, lineCharactersMax: 4_000 } as const

/** An extended regular expression, for the shell and for JavaScript. */
const namesOf = (settings: readonly string[]): string =>
  settings.map((name) => name.replaceAll('.', '[.]').replace(/[-_]/g, '[-_]')).join('|') || '-'

/** For words that tabs separate. */
const optionPattern = (settings: readonly string[]): string => `\t(--?|-c\t)(${namesOf(settings)})[=\t][^\t]*`

/**
 * Sets `$pid`, and defines `settings_in`. In a container, the first process of one of the programs is the member. On a
 * host it may be another's, so there only `pid` counts.
 */
export function prelude(settings: readonly string[], programs: readonly string[], pid: number | 'any' | null): string {
  const setting = `^[[:space:]]*(loose[-_])?["']?(${namesOf(settings)})["']?([[:space:]:=]|$)`
  const section = String.raw`^[[:space:]]*[[:alnum:]_-]+:[[:space:]]*(#.*)?$|^\[[[:alnum:]._-]+\]`
  const candidates = pid === 'any' ? `$(ls /proc | grep -E '^[0-9]+$' | sort -n)` : (pid ?? '')
  return String.raw`exec 2>/dev/null
settings_in() {
  as_reader "$1" grep -D skip -iE ${shellQuote(`${setting}|${section}`)} "$1" | cut -c 1-${LIMITS.lineCharactersMax} | head -n ${LIMITS.linesMax}
}
pid=; for each in ${candidates}; do
  case $(cat /proc/$each/comm) in ${programs.join('|') || '/'}) pid=$each; break ;; esac
done
as_owner() { for who in '' "$(stat -c %U /proc/$pid)" root; do as_user "$who" "$@" && return; done; }`
}

/** It follows the `prelude`. A member that does not run has only its unit and its start command. */
export function launchedScript(settings: readonly string[], service: Service): string {
  const { unit = '', start = '', container, configFile = service.reported?.configFile ?? '' } = service
  return String.raw`set -f; unit=${shellQuote(unit)}; root=; cwd=
variables() { grep -iE ${shellQuote(`^(${namesOf(settings)})=`)} | cut -c 1-${LIMITS.lineCharactersMax} | sed 's/^/variable /'; }
of_unit() { [ -z "$unit" ] || systemctl show -p "$1" --value -- "$unit"; }
if [ -n "$pid" ]; then
  echo running yes; ${container === undefined ? '' : 'root=/proc/$pid/root'}
  words=$(tr '\000\n' '\t ' </proc/$pid/cmdline); cwd=$(as_owner readlink /proc/$pid/cwd)
  as_owner cat /proc/$pid/environ >/dev/null && echo environment yes
  as_owner cat /proc/$pid/environ | tr '\000\n' '\n ' | variables
else
  words=$({ printf '%s\n' ${shellQuote(start)}; of_unit ExecStart; } | tr -s " \n\"'" '\t')
  [ -z "$unit" ] || echo environment yes
  { of_unit Environment | tr ' ' '\n'
    for file in $(of_unit EnvironmentFiles | cut -d' ' -f1); do settings_in "$file"; done; } | tr -d "\"'" | variables
fi
printf '%s\n' "$words" | grep -oiE -- ${shellQuote(optionPattern(settings))} | cut -c 1-${LIMITS.lineCharactersMax} | sed 's/^/option /'
files=$(printf '%s\n' "$words" | tr '\t= ' '\n\n\n' | grep -E '^[[:alnum:]_./@-]+[.](conf|cfg|cnf|ya?ml|json)$' | head -n ${LIMITS.filesMax})
[ -n "$files" ] || files=${shellQuote(configFile)}
printf '%s\n' "$files" | while read -r file; do
  case $file in '') continue ;; /*) path=$root$file ;; *) path=${'${cwd:+$root$cwd/$file}'} ;; esac
  echo "file $file"
  [ -f "$path" ] || [ ! -x "${'${path%/*}'}" ] && as_reader "$path" head -c 0 "$path" && echo readable yes && settings_in "$path" | sed 's/^/line /'
done`
}

const pairOf = (text: string): [string, string] => {
  const [, name = '', value = ''] = /^([^=\t]*)[=\t]?(.*)$/s.exec(text) ?? []
  return [name, value]
}

/** A value that a shell or a service manager would expand is unknown. */
const optionsIn = (matches: readonly string[]): Map<string, string> =>
  new Map(
    matches.map((each) => pairOf(each.replace(/^\t(-c\t|--?)/, ''))).filter(([, value]) => !/^-|[$%]/.test(value)),
  )

export function parseLaunched(output: string): Launched {
  const [own = '', ...files] = output.split(/^file /m)
  const facts = factsOf(own)
  return {
    isRunning: facts('running').length > 0,
    options: optionsIn(facts('option')),
    environment: facts('environment').length > 0 ? new Map(facts('variable').map(pairOf)) : null,
    files: files
      .slice(0, LIMITS.filesMax)
      .map((text) => ({
        path: text.slice(0, text.indexOf('\n')),
        text: factsOf(text)('readable').length > 0 ? factsOf(text)('line').join('\n') : null,
      })),
  }
}

/** For a container that has stopped, or whose image has no shell. */
export function launchedByDefinition({ script, environment }: Startup, settings: readonly string[]): Launched {
  const words = script.replace(/[\s"']+/g, '\t')
  const isWanted = new RegExp(`^(${namesOf(settings)})$`, 'i')
  return {
    isRunning: false,
    options: optionsIn(words.match(new RegExp(optionPattern(settings), 'gi')) ?? []),
    environment: new Map([...environment].filter(([name]) => isWanted.test(name))),
    files: [],
  }
}
