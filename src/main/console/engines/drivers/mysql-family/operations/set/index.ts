/** `set` for MariaDB and MySQL, which differ in how they describe and save a variable. No SET is replicated. */
import * as v from 'valibot'
import type { Assignment } from '#contract/plans'
import { t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { isLowered } from '#console/operations/set/bounds'
import type { MemberChange, Objection, SetHook, SettingState } from '#console/operations/set/hook'
import { memoryCondition } from '#console/operations/set/memory'
import { noSuchSetting } from '#console/operations/set/refusals'
import type { ClusterSnapshot, Condition, Step } from '#console/operations/verb'
import { permitted } from '../accounts'
import { quote, type SqlContext, type SqlControl } from '../control'
import { memberIn, TRY } from '../installation'
import { readPidFile } from '../start-options'
import type { Member } from '../state'
import { CATALOGUE, namesOf, SESSION_MEMORY, SHARED_MEMORY } from './catalogue'
import { canonical, inOrder, reported, whyHarmful, whyNotDirection, type Definition, type Server } from './values'

/** A resize waits for open transactions. */
const RESIZE_TIMEOUT_MS = 1_800_000
const POOL = 'innodb_buffer_pool_size'
/** A session's buffer may take at most this part of the memory. */
const SESSIONS_MIN = 4

export interface Facts<Saved> {
  readonly pidFile: string
  readonly saved: Saved
}

export type Change<Saved> = MemberChange<Facts<Saved>>

/** A valid value, before its saved entry is known. */
export interface Request {
  readonly definition: Definition
  readonly wanted: string
}

export interface SetDialect<Saved> {
  /** Undefined if the server has no such variable. */
  define(control: SqlControl, server: Server, assignment: Assignment): Promise<Definition | undefined>
  readSaved(
    context: SqlContext,
    cluster: ClusterSnapshot,
    member: Member,
    server: Server,
    requests: readonly Request[],
  ): Promise<{ entries: Record<string, Pick<SettingState, 'entry' | 'isSaved'>>; saved: Saved } | Objection>
  privileges(setting: SettingState): readonly string[]
  conditions?(cluster: ClusterSnapshot, change: Change<Saved>): Condition<SqlControl>[]
  /** Follows SET GLOBAL. `unsaved` is not empty. */
  saveStep(cluster: ClusterSnapshot, change: Change<Saved>, unsaved: readonly SettingState[]): Step<SqlControl>
  byHand(assignment: Assignment): readonly (string | Translations)[]
}

const tableSchema = v.array(v.record(v.string(), v.nullish(v.string(), '')))

/** With the monitoring login. */
export const readRows = async (control: SqlControl, sql: string): Promise<string[][]> =>
  v.parse(tableSchema, await control.read(sql)).map((row) => Object.values(row))

export const literalOf = (value: string): string => (/^(\d+(\.\d+)?|ON|OFF)$/.test(value) ? value : quote(value))

/** Sets "$pid", if the server's process can be found. */
export const findProcess = (pidFile: string): string => `${TRY}
pid=$(try cat ${shellQuote(pidFile)}) || pid=$(grep -lsxE 'mariadbd|mysqld' /proc/[0-9]*/comm | cut -d/ -f3)`

async function readServer(control: SqlControl, name: string): Promise<Server> {
  const byName = async (sql: string): Promise<Map<string, string>> =>
    new Map((await readRows(control, sql)).map(([key = '', value = '']) => [key.toLowerCase(), value]))
  const status = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Threads_connected', 'Innodb_buffer_pool_resize_status')"
  return { name, variables: await byName('SHOW GLOBAL VARIABLES'), status: await byName(status) }
}

const isResizing = ({ status }: Server): boolean =>
  !/^$|complete|nothing to do|fail/i.test(status.get('innodb_buffer_pool_resize_status') ?? '')

const runningWith = ({ variables }: Server, settings: readonly SettingState[], side: 'running' | 'wanted') =>
  settings.filter((each) => reported(variables.get(each.name) ?? '') === each[side])

function applyStep({ memberId, name }: MemberChange<unknown>, changed: readonly SettingState[]): Step<SqlControl> {
  const statements = (settings: readonly SettingState[], side: 'running' | 'wanted'): string[] =>
    settings.map((each) => `SET GLOBAL ${each.name} = ${literalOf(each[side])}`)
  const resizes = changed.some((each) => each.name === POOL)
  const sentKey = `set ${memberId}`
  return {
    id: 'apply',
    memberId,
    title: t`Apply the new values on ${name}`,
    command: statements(changed, 'wanted').join('\n'),
    ...(resizes && { timeoutMs: RESIZE_TIMEOUT_MS }),
    async isDone(context) {
      const server = await readServer(context.control(memberId), name)
      if (resizes && isResizing(server)) return false
      // What the server has adjusted or given up is for the verification to report.
      return runningWith(server, changed, 'wanted').length === changed.length || context.recall(sentKey) === 'yes'
    },
    async send(context) {
      const control = context.control(memberId)
      const server = await readServer(control, name)
      const applied = runningWith(server, changed, 'wanted')
      await control.change(
        context,
        ...statements(
          changed.filter((each) => !applied.includes(each)),
          'wanted',
        ),
      )
      context.remember(sentKey, 'yes')
    },
    async undo(context) {
      const control = context.control(memberId)
      await control.fenceEarlierSessions(context)
      const server = await readServer(control, name)
      if (resizes && isResizing(server)) throw new Error(server.status.get('innodb_buffer_pool_resize_status'))
      const restored = runningWith(server, changed, 'running')
      context.remember(sentKey, 'no')
      await control.change(
        context,
        ...statements(changed.filter((each) => !restored.includes(each)).toReversed(), 'running'),
      )
    },
  }
}

function memoryConditions(cluster: ClusterSnapshot, change: Change<unknown>): Condition<SqlControl>[] {
  const raised = change.settings.filter((each) => each.running !== each.wanted && !isLowered(each))
  const sum = (names: RegExp, side: 'running' | 'wanted'): number =>
    raised.reduce((bytes, each) => bytes + (names.test(each.name) ? Number(each[side]) : 0), 0)
  const bytes = sum(SHARED_MEMORY, 'wanted') + SESSIONS_MIN * sum(SESSION_MEMORY, 'wanted')
  const growthBytes = sum(SHARED_MEMORY, 'wanted') - sum(SHARED_MEMORY, 'running')
  const claim = { bytes, growthBytes, findProcess: findProcess(change.facts.pidFile) }
  return bytes > 0 ? [memoryCondition(cluster, change, claim)] : []
}

export const setHookOf = <Saved>(dialect: SetDialect<Saved>): SetHook<SqlControl, Facts<Saved>> => ({
  catalogue: CATALOGUE,
  spell: (name) => name.replaceAll('-', '_'),
  byHand: (assignment) => dialect.byHand(assignment),
  whyNotDirection,
  async read(context, cluster, id, assignments) {
    const [control, member] = [context.control(id), memberIn(cluster, { id, name: id })]
    const server = await readServer(control, member.name)
    const requests: (Request & SettingState)[] = []
    for (const assignment of assignments) {
      const [{ name }, definition] = [assignment, await dialect.define(control, server, assignment)]
      if (definition === undefined) return noSuchSetting(member.name, name, server.variables.keys())
      if (definition.isStatic) return { name, kind: 'restart' }
      if (requests.some((each) => namesOf(name).includes(each.name)))
        return { name, kind: 'invalid', message: t`${name} is given more than once.` }
      const wanted = canonical(definition, assignment.value)
      if (typeof wanted !== 'string') return wanted
      requests.push({ definition, name, wanted, running: reported(definition.value), entry: null, isSaved: false })
    }
    const found = whyHarmful(server, requests) ?? (await dialect.readSaved(context, cluster, member, server, requests))
    if ('kind' in found) return found
    return {
      settings: requests.map(({ definition: _definition, ...state }) => ({ ...state, ...found.entries[state.name] })),
      facts: { pidFile: (await readPidFile(context, cluster, member)) ?? '', saved: found.saved },
    }
  },
  review: (cluster, changes) => ({
    conditions: [
      permitted(
        changes.map(({ memberId: id, name, settings }) => [
          memberIn(cluster, { id, name }),
          settings.flatMap((each) => dialect.privileges(each)),
        ]),
      ),
      ...changes.flatMap((each) => [
        ...memoryConditions(cluster, each),
        ...(dialect.conditions?.(cluster, each) ?? []),
      ]),
    ],
  }),
  write(cluster, change) {
    const settings = inOrder(change.settings)
    const changed = settings.filter(({ running, wanted }) => running !== wanted)
    const unsaved = settings.filter(({ isSaved }) => !isSaved)
    return [
      ...(changed.length > 0 ? [applyStep(change, changed)] : []),
      ...(unsaved.length > 0 ? [dialect.saveStep(cluster, change, unsaved)] : []),
    ].map((step) => ({ ...step, changesSettings: settings.flatMap(({ name }) => namesOf(name)) }))
  },
})
