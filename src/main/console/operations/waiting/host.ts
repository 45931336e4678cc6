/** The script by which a waiting step looks at its member's host, and its output. It only reads. Pure. */
import type { Service } from '#contract/operation-settings'
import { redactMessage, truncate } from '#core/base'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { parseProbe, probeScript, type Question } from '../gate/probe'
import type { Server } from '../gate/situation'
import { unitOf } from '../restart/transition'

const LINES_MAX = 40
const LINE_CHARACTERS_MAX = 300
/** They say nothing about what a server does. */
const PLUMBING = /^(sh|bash|dash|sleep|python.*)$/

export interface ServerReading {
  /** `absent`: the host shows its processes, and each of the engine's belongs to another member. */
  readonly process: 'running' | 'absent' | 'unknown'
  /** A program that the server has started. */
  readonly program?: string
  /** The last lines of its log that report an error, redacted. */
  readonly errors: readonly string[]
}

const CHILDREN = String.raw`grep -shE '^(Name|PPid):' /proc/[0-9]*/status |
  awk '$1 == "Name:" { name = $2 } $1 == "PPid:" && $2 > 2 { print "child", $2, name }' | sort -u | tail -n 150`

/** Leaves out a log that has not changed for `minutes`. */
function errorsScript(service: Service, logFiles: readonly string[], minutes: number): string {
  const unit = unitOf(service)
  const journal = `journalctl --no-pager -o cat -n 200 --since -${minutes}min -u ${shellQuote(unit ?? '')}`
  const readers = [
    ...logFiles
      .map(shellQuote)
      .map(
        (file) =>
          `as_reader ${file} find -H ${file} -mmin -${minutes} | grep -q . && as_reader ${file} tail -n 200 ${file}`,
      ),
    ...(unit === undefined ? [] : [`as_user root ${journal} || ${journal}`]),
  ]
  return `${PRIVILEGES}\n{ :\n${readers.join('\n')}\n} | grep -iE 'error|fatal|panic|critical|bad directive|failed' |
  tail -n ${LINES_MAX} | awk '{ print "log", $0 }' | tail -c 10000`
}

export const serverScript = (
  question: Question,
  service: Service,
  logFiles: readonly string[],
  minutes: number,
): string =>
  [`(${probeScript(question)}\n)`, 'exec 2>/dev/null', CHILDREN, errorsScript(service, logFiles, minutes)].join('\n')

/** `others` are the members on its host that respond. Commands that control a server from afar show no process. */
export function parseServer(output: string, question: Question, others: readonly Server[]): ServerReading {
  const { addresses, unattached } = parseProbe(output, question, others)
  const servers = Array.from(output.matchAll(/^server (\d+) (\S+)/gm), ([, pid, name]) => ({ pid, name }))
  // A manager's own server is no news.
  const managed = [...question.signatures.values()].flatMap(({ layout }) => layout?.server?.programs ?? [])
  const [program] = Array.from(output.matchAll(/^child (\d+) ([\w.-]{1,15})$/gm)).flatMap(([, parent, name = '']) =>
    servers.some((each) => each.pid === parent && each.name !== name) && !PLUMBING.test(name) && !managed.includes(name)
      ? name
      : [],
  )
  const isKnown = unattached !== null && addresses.length > 0 && question.signatures.size > 0
  return {
    process: !isKnown ? 'unknown' : unattached.length > 0 ? 'running' : 'absent',
    ...(program && unattached?.length === servers.length && { program }),
    errors: Array.from(output.matchAll(/^log (.+)$/gm), ([, line = '']) =>
      truncate(redactMessage(line).replace(/\s+/g, ' ').trim(), LINE_CHARACTERS_MAX),
    ),
  }
}
