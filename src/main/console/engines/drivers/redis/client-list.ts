/** Groups the connections of CLIENT LIST by client. Pure. */
import type { Session } from '#contract/sessions'
import { ACTIVITY_LIMITS, type ClientSample, type Wait, type WriteInProgress } from '#core/observation'
import { busiestClients } from '../../polling/client-samples'
import { MAY_WRITE, WRITE } from './command-stats'
import { CANARY } from './constants'

/** Waiting for a key is what these commands are for. */
export const BLOCKING_READ = /^(b[lrz]m?pop|blmove|xread)/
export const WAIT = /^wait(aof)?$/
/** What a connection of Quorate, or one that has not begun its work, has last sent. */
const MONITORING = /^(NULL|auth|hello|info|ping|role|time|p(un)?subscribe|(acl|client|cluster|config|pubsub)(\||$).*)$/
/** `idle` has whole seconds, so it is too rough for the age of a younger write. */
const IDLE_SECONDS = { justWroteMax: 2, agedMin: 3 } as const
const LINE_CHARACTERS_MAX = 2_000

export function connectionKind(flags: string, name: string, command: string): Session['kind'] {
  if (flags.includes('M')) return 'replay'
  if (/[SCgo]/.test(flags) || /^(replconf|p?sync)$/.test(command)) return 'replication'
  return /^sentinel-[\da-f]{8}-/.test(name) ? 'internal' : 'client'
}

/** No value has a space. */
function valueIn(line: string, key: ` ${string}=`): string {
  const at = line.indexOf(key)
  if (at < 0) return ''
  const end = line.indexOf(' ', at + 1)
  return line.slice(at + key.length, end < 0 ? undefined : end)
}

interface Tally extends Pick<ClientSample, 'application' | 'user'> {
  readonly addresses: string[]
  connections: number
  writers: number
  readonly active: Partial<Record<Wait, number>>
  readonly writes: WriteInProgress[]
}

interface Listing {
  /** The monitoring user, which applications may share. */
  readonly ownUser: string
  /** False where scripts and transactions are taken for reads, as on a replica that rejects nothing. */
  readonly doScriptsWrite: boolean
}

function addWork(tally: Tally, line: string, flags: string, command: string, { doScriptsWrite }: Listing): void {
  const [isBlocked, idleSeconds] = [flags.includes('b'), Number(valueIn(line, ' idle='))]
  const isWrite = WAIT.test(command) || WRITE.test(command) || (doScriptsWrite && MAY_WRITE.test(command))
  if (!isWrite || (isBlocked ? BLOCKING_READ.test(command) : idleSeconds > IDLE_SECONDS.justWroteMax)) return
  tally.writers += 1
  if (!isBlocked) return
  const wait = WAIT.test(command) ? 'standby' : 'other'
  tally.active[wait] = (tally.active[wait] ?? 0) + 1
  if (idleSeconds >= IDLE_SECONDS.agedMin)
    tally.writes.push({ ageMs: 1_000 * idleSeconds - 500, wait, statement: command.toUpperCase() })
}

export function clientsIn(list: string, listing: Listing): ClientSample[] {
  const tallies = new Map<string, Tally>()
  for (const line of list.split('\n')) {
    if (!line.startsWith('id=') || line.length > LINE_CHARACTERS_MAX) continue
    const [name, user] = [valueIn(line, ' name='), valueIn(line, ' user=')]
    const [flags, command] = [valueIn(line, ' flags='), valueIn(line, ' cmd=')]
    const application = name || valueIn(line, ' lib-name=')
    const isMonitor = application === '' && (user === '' || user === listing.ownUser) && MONITORING.test(command)
    if (isMonitor || name === CANARY.clientName || connectionKind(flags, name, command) !== 'client') continue
    const key = `${application} ${user}`
    const tally = tallies.get(key) ?? {
      application,
      user,
      addresses: [],
      connections: 0,
      writers: 0,
      active: {},
      writes: [],
    }
    tallies.set(key, tally)
    tally.connections += 1
    const host = valueIn(line, ' addr=').replace(/:\d+$/, '')
    if (tally.addresses.length < ACTIVITY_LIMITS.addresses && !tally.addresses.includes(host))
      tally.addresses.push(host)
    addWork(tally, line, flags, command, listing)
  }
  for (const { writes } of tallies.values())
    writes.sort((one, other) => other.ageMs - one.ageMs).splice(ACTIVITY_LIMITS.writes)
  return busiestClients([...tallies.values()])
}
