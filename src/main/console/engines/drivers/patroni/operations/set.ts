/** `set` for Patroni: one PATCH of the dynamic configuration, which every member applies in its next cycle. */
import type { Assignment } from '#contract/plans'
import { commandLine } from '#contract/receivers'
import { t, TextError } from '#core/base'
import { managerOf } from '#core/observation'
import type { MemberChange, Objection, Reading, SetHook, SettingState } from '#console/operations/set/hook'
import type { LookUp } from '#console/operations/set/look-up'
import { memberName, OperationError, type ClusterSnapshot, type Step } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import { describeChange } from '../../postgres/operations/set/by-hand'
import { loweredOnPrimary, whyNotDirection } from '../../postgres/operations/set/limits'
import { alteredValue, readSettings, type Row, type ServerFacts } from '../../postgres/operations/set/read'
import { alsoChanged, reviewOf, type Access } from '../../postgres/operations/set/review'
import { amountOf, canonical, formatAmount, unquoted, withExactUnit } from '../../postgres/operations/set/values'
import { MINIMUMS } from '../pending-restart'
import { isSynchronousIn, membersOf, readCluster, readStore } from './members'
import { databaseOf } from './casualties'
import {
  configOf,
  formatChange,
  mayChange,
  parametersOf,
  rejection,
  type Change as Request,
  type PatroniContext,
  type PatroniControl,
} from './control'
import {
  CATALOGUE,
  isOwn,
  jsonOf,
  ownKeyOf,
  readinessName,
  readOwn,
  reviewOwn,
  scalarOf,
  SETTABLE_NAMES,
  spell,
  SYNCHRONOUS_MODE,
  whyNotOwnDirection,
  withoutPrefix,
  type OwnFacts,
} from './own-settings'
import { restartOf } from './restart'

const POLL_INTERVAL_MS = 500
/** Several cycles, with the default loop_wait of 10 s. */
const ARRIVAL_TIMEOUT_MS = 45_000
/** One for a member to see a change, one to act on it, and one to record that. */
const ARRIVAL_CYCLES = 3

/** Each part is there only if the request names such a setting. */
type Facts = Partial<ServerFacts> & { readonly own?: OwnFacts }
type Change = MemberChange<Facts>
const NOTHING: Reading<Facts> = { settings: [], facts: {} }

const isOfServer = (setting: Pick<Assignment, 'name'>): boolean => !isOwn(setting)
const hasServer = (facts: Facts): facts is ServerFacts => facts.rows !== undefined

const serverChanges = (changes: readonly Change[]): MemberChange<ServerFacts>[] =>
  changes.flatMap(({ facts, ...change }) => {
    const settings = change.settings.filter(isOfServer)
    return hasServer(facts) && settings.length > 0 ? { ...change, facts, settings } : []
  })

type Stored = Readonly<Record<string, unknown>>

/** PostgreSQL ignores the case of a name, but a patch does not. */
const keyOf = (parameters: Stored, name: string): string =>
  Object.keys(parameters).findLast((key) => key.toLowerCase() === name) ?? name
const entryOf = (parameters: Stored, name: string): string | null => scalarOf(parameters[keyOf(parameters, name)])

/** Patroni rewrites this file from the dynamic configuration and from the member's own. */
const isPatronisFile = (file = ''): boolean => file.endsWith('/postgresql.conf')

const accessTo = (cluster: ClusterSnapshot): Access<PatroniControl> => ({
  inDatabase: (context, id, work) => context.control(id).inDatabase(databaseOf(cluster, id), work),
  // After a change is reverted, Patroni leaves the file as it is until it has another reason to write it.
  async staleTest(context, id) {
    const parameters = await parametersOf(context.control(id))
    return (name, running, file) => isPatronisFile(file) && entryOf(parameters, name.toLowerCase()) === running
  },
})

function placeOf(row: Row, parameters: Stored, member: string): Pick<SettingState, 'entry' | 'isSaved'> | Objection {
  const [{ name, running, wanted }, entry] = [row, entryOf(parameters, row.name)]
  const [stored, least] = [entry === null ? null : canonical(row, entry), MINIMUMS[name]]
  if (least !== undefined && amountOf(row, wanted) < least)
    return {
      name,
      kind: 'invalid',
      message: t`Patroni would ignore a value of ${name} below ${formatAmount(row, least)}.`,
    }
  if (alteredValue(row) !== null && row.source !== 'command line')
    return {
      name,
      kind: 'overridden',
      detail: t`On ${member}, it is set with ALTER SYSTEM, which overrides Patroni’s value.`,
      advice: t`Run this on each member that has it, and plan again: ALTER SYSTEM RESET ${name}; SELECT pg_reload_conf();`,
    }
  return { entry, isSaved: stored === wanted || (entry === null && running === wanted && !row.isPending) }
}

const setLocally = (name: string, member: string): Objection => ({
  name,
  kind: 'overridden',
  detail: t`${member} does not take it from the dynamic configuration. Its own Patroni configuration overrides that.`,
  advice: t`Change or remove postgresql.parameters.${name} in the YAML file of each member that has it, and run patronictl reload.`,
})

/** The running value is in Patroni's file, and does not come from the dynamic configuration. */
function isLocal(row: Row, entry: string | null): boolean {
  const isStored = entry !== null && canonical(row, entry) === row.running
  return !(row.name in MINIMUMS) && isPatronisFile(row.file) && !row.isPending && !isStored
}

async function readServer(
  context: PatroniContext,
  cluster: ClusterSnapshot,
  memberId: string,
  assignments: readonly Assignment[],
): Promise<Reading<ServerFacts> | Objection> {
  const [member, parameters] = [
    memberName(cluster, memberId),
    await readStore(context, membersOf(cluster), parametersOf),
  ]
  if (databaseOf(cluster, memberId) === undefined)
    throw new OperationError({ message: t`${member} does not report its database address.` })
  return accessTo(cluster).inDatabase(context, memberId, (control) =>
    readSettings(control, member, assignments, (row) => {
      const place = placeOf(row, parameters, member)
      return 'kind' in place || !isLocal(row, place.entry) || row.running === row.wanted
        ? place
        : setLocally(row.name, member)
    }),
  )
}

/** A member serves the copy of the dynamic configuration that it has read last. */
async function readPatroni(
  context: PatroniContext,
  cluster: ClusterSnapshot,
  id: string,
  assignments: readonly Assignment[],
): Promise<Reading<Facts> | Objection> {
  const [control, name] = [context.control(id), memberName(cluster, id)]
  const [status, config] = await Promise.all([control.status(), configOf(control)])
  return readOwn(cluster, { name, status, config }, assignments)
}

/** Any member may relay it, and the one that failed to start may be unable to. */
async function patch(
  context: PatroniContext,
  cluster: ClusterSnapshot,
  change: Change,
  side: 'wanted' | 'entry',
): Promise<void> {
  const members = membersOf(cluster)
  const [parameters, member] = await Promise.any(
    members.map(async (each) => [await parametersOf(context.control(each.id)), each] as const),
  ).catch((cause: unknown) => Promise.reject(new TextError(t`no member can read the store`, { cause })))
  const answer = await context.control(member.id).send(patchOf(change, side, parameters))
  if (answer.status !== 200) throw rejection(member, answer, answer.status < 500)
}

function patchOf({ settings, facts: { own } }: Change, side: 'wanted' | 'entry', stored: Stored = {}): Request {
  const ofPatroni = settings.flatMap((each) =>
    own && isOwn(each) ? [[ownKeyOf(each.name, own), jsonOf(each[side])] as const] : [],
  )
  const ofServer = settings.filter(isOfServer).map((each) => [keyOf(stored, each.name), each[side]] as const)
  const server = ofServer.length > 0 && { postgresql: { parameters: Object.fromEntries(ofServer) } }
  return { method: 'PATCH', path: '/config', body: { ...Object.fromEntries(ofPatroni), ...server } }
}

/** Patroni answers 200 to any value, so only the servers show whether it has passed one on. */
async function whyNotArrived(
  context: PatroniContext,
  cluster: ClusterSnapshot,
  { settings }: Change,
): Promise<TextError | null> {
  const assignments = settings.map(({ name, wanted }) => ({ name, value: wanted }))
  const [ofPatroni, ofServer] = [assignments.filter(isOwn), assignments.filter(isOfServer)]
  async function lateInPatroni(id: string): Promise<{ readonly name: string } | undefined> {
    const reading = ofPatroni.length > 0 ? await readPatroni(context, cluster, id, ofPatroni) : NOTHING
    return 'kind' in reading ? reading : reading.settings.find(({ running, wanted }) => running !== wanted)
  }
  async function lateInServer(id: string, member: string): Promise<{ readonly name: string } | undefined> {
    if (ofServer.length === 0) return undefined
    const reading = await accessTo(cluster).inDatabase(context, id, (control) =>
      readSettings(control, member, ofServer, () => ({ entry: null, isSaved: true })),
    )
    return 'kind' in reading ? reading : reading.facts.rows.find((row) => !hasArrived(row))
  }
  for (const { id, name: member } of membersOf(cluster)) {
    const late = (await lateInPatroni(id)) ?? (await lateInServer(id, member))
    if (late) return new TextError(t`Patroni on ${member} has not applied ${late.name}.`)
  }
  const mode = settings.find(({ name }) => name === SYNCHRONOUS_MODE)
  return mode ? whyNotInMode(context, cluster, mode.wanted !== 'false') : null
}

/** Only the leader acts on synchronous_mode, and until it has chosen a standby, Patroni promotes none. */
async function whyNotInMode(
  context: PatroniContext,
  cluster: ClusterSnapshot,
  isOn: boolean,
): Promise<TextError | null> {
  const members = membersOf(cluster)
  const stored = await readCluster(context, members)
  if (members.some((each) => isSynchronousIn(stored, each)) === isOn) return null
  return new TextError(
    isOn ? t`Patroni has not chosen a synchronous standby.` : t`Patroni still has a synchronous standby.`,
  )
}

function hasArrived(row: Row): boolean {
  const last = row.lines?.at(-1)?.value
  if (row.running === row.wanted) return true
  return row.isStatic && (row.lines ? last !== undefined && canonical(row, last) === row.wanted : row.isPending)
}

function writeSteps(cluster: ClusterSnapshot, change: Change): Step<PatroniControl>[] {
  const { memberId, settings, facts } = change
  const [{ own }, ofServer] = [facts, settings.filter(isOfServer).map(({ name }) => name)]
  return [
    {
      id: 'patch',
      memberId,
      title: t`Write the new values to the dynamic configuration`,
      command: formatChange(patchOf(change, 'wanted')),
      changesSettings: [
        ...alsoChanged(ofServer),
        ...ofServer.map((name) => `patroni.postgresql.parameters.${name}`),
        ...(own ? settings.filter(isOwn).map(({ name }) => readinessName(ownKeyOf(name, own))) : []),
        ...(settings.some(({ name }) => name === SYNCHRONOUS_MODE) ? ['synchronous_standby_names'] : []),
      ],
      arrivesLater: true,
      send: (context) => patch(context, cluster, change, 'wanted'),
      undo: (context) => patch(context, cluster, change, 'entry'),
    },
    {
      id: 'arrive',
      memberId: null,
      title: t`Wait until Patroni has passed the values to every member`,
      command: '',
      timeoutMs: Math.max(ARRIVAL_TIMEOUT_MS, 1_000 * ARRIVAL_CYCLES * (own?.loopWaitSeconds ?? 0)),
      advice: t`Read the Patroni log on that member. A value under postgresql.parameters in its YAML file overrides the dynamic configuration.`,
      async isDone(context) {
        const late = await whyNotArrived(context, cluster, change)
        if (late === null) return true
        await sleep(POLL_INTERVAL_MS, context.signal)
        throw late
      },
    },
  ]
}

export const SET_HOOK: SetHook<PatroniControl, Facts> = {
  catalogue: CATALOGUE,
  spell,
  readinessName,
  whyNotDirection: (move) => (isOwn(move) ? whyNotOwnDirection(move) : whyNotDirection(move)),
  writesOnce: true,
  whyNot({ moment }) {
    const name = managerOf(moment.observations)?.name ?? 'Patroni'
    const isInPod = moment.observations.some(({ source }) => source.path === 'port-forward')
    if (name === 'Patroni' && !isInPod) return null
    return {
      message: t`A Kubernetes operator or chart may overwrite the dynamic configuration of this cluster.`,
      advice: t`Change the setting in the cluster’s resource or Helm values.`,
    }
  },
  byHand({ name, value }, { moment }) {
    const scope = moment.observations.flatMap(({ extras }) => extras['scope'] ?? []).slice(0, 1)
    const edit = (...flag: string[]): string =>
      commandLine(['patronictl', 'edit-config', ...scope.map(String), '--force', ...flag])
    if (isOwn({ name })) return [edit('-s', `${withoutPrefix(name)}=${value}`)]
    return [
      edit('-p', `${name}=${withExactUnit(unquoted(value))}`),
      t`# If patronictl list then shows a pending restart, restart the members.`,
    ]
  },
  async read(context, cluster, memberId, assignments) {
    const [ofPatroni, ofServer] = [assignments.filter(isOwn), assignments.filter(isOfServer)]
    const patroni = ofPatroni.length > 0 ? await readPatroni(context, cluster, memberId, ofPatroni) : NOTHING
    if ('kind' in patroni) return patroni
    const server = ofServer.length > 0 ? await readServer(context, cluster, memberId, ofServer) : NOTHING
    if ('kind' in server) return server
    return { settings: [...patroni.settings, ...server.settings], facts: { ...patroni.facts, ...server.facts } }
  },
  review(cluster, changes) {
    const ofServers = serverChanges(changes)
    const review = ofServers.length > 0 ? reviewOf(accessTo(cluster), cluster, ofServers) : {}
    const own = reviewOwn(changes)
    return {
      ...review,
      objections: [...own.objections, ...(review.objections ?? [])],
      conditions: [mayChange(membersOf(cluster)), ...(review.conditions ?? [])],
      warnings: [...own.warnings, ...(review.warnings ?? [])],
    }
  },
  write: writeSteps,
  restart: {
    verbFor: (cluster, changes) =>
      restartOf(
        changes.map(({ memberId }) => memberId),
        loweredOnPrimary(cluster, serverChanges(changes)),
      ),
    restore: (context, cluster, change) => patch(context, cluster, change, 'entry'),
  },
}

export const lookUpSetting: LookUp<PatroniControl> = async (context, cluster, memberId, assignment) => {
  if (isOwn(assignment)) return null
  const change = await accessTo(cluster).inDatabase(context, memberId, (control) =>
    describeChange(control, memberName(cluster, memberId), assignment, SETTABLE_NAMES),
  )
  return 'kind' in change ? change : null
}
