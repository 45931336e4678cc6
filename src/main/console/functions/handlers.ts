/** Handlers of contract/functions.ts. */
import type { functionsContract, RunDetail } from '#contract/functions'
import type { Incident, IncidentPartKind } from '#contract/incidents'
import { bySurface, errorText, fail, ok, present, t, textOf, UNIT_MS, type Result } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { isEnabled } from '../platform/resources'
import type { Functions } from '.'
import type { createController } from './controller'
import { BACKLOG_FULL, LOOP, toEnvelope } from './dispatcher'
import { testEvent, type ReplayPorts } from './replay'
import { dayOf } from './store'

/** An event may be dated a poll before its entry in a timeline, or as late as its confirmation. */
const MARGIN_MS = { before: 5_000, after: 30_000 }
const OUTAGE = ['leader.', 'quorum.', 'election.']
/** By kind of timeline entry: the prefixes of the triggers that report the same thing. */
const TRIGGERS_OF: Partial<Record<IncidentPartKind, readonly string[]>> = {
  election: [...OUTAGE, 'epoch.', 'role.', 'route.', 'data.'],
  member: ['member.down', 'member.up', ...OUTAGE],
  link: ['link.', ...OUTAGE],
  alert: ['alarm.'],
}

const eventsOf = (incident: Incident) =>
  incident.parts.flatMap(({ kind, atMs, clusterId = incident.clusterId }) =>
    (TRIGGERS_OF[kind] ?? []).map(
      (prefix) => [clusterId, prefix, atMs - MARGIN_MS.before, atMs + MARGIN_MS.after] as const,
    ),
  )

export interface HandlerPorts extends Omit<ReplayPorts, 'store' | 'occurrences'> {
  readonly add: ReturnType<typeof createController>['add']
  readonly incident: (id: string) => Result<Incident, 'not-found'>
  /** Returns the name of the caller that holds a token. */
  readonly holderOf: (token: string) => string | undefined
}

const STANDBY = fail('standby', t`Only the active server runs functions.`, t`Repeat the request on the active server.`)
const disabled = (name: string) =>
  fail(
    'invalid-input',
    t`The function ${name} is disabled.`,
    bySurface(`Enable it: quorate function enable ${name}`, t`Enable the function first.`),
  )

/** Turns a disk error into a result. */
async function withStore<Value, Code extends string>(
  work: () => Result<Value, Code> | Promise<Result<Value, Code>>,
): Promise<Result<Value, Code | 'unavailable'>> {
  try {
    return await work()
  } catch (error) {
    const reason = errorText(error)
    return fail(
      'unavailable',
      t`The functions database cannot be used: ${reason}`,
      t`Check the disk that holds the data directory.`,
    )
  }
}

function parseInput(input: string): Result<unknown, 'invalid-input'> {
  try {
    const value: unknown = JSON.parse(input)
    // Nesting that is too deep to be written again is refused here.
    JSON.stringify({ data: { value } })
    return ok(value)
  } catch {
    return fail('invalid-input', t`The input is not JSON.`, t`For example: {"reason": "drill"}`)
  }
}

export function functionHandlers(functions: Functions, ports: HandlerPorts): Handlers<typeof functionsContract> {
  const { definitions, occurrences } = functions
  const notOfCluster = (name: string) =>
    fail('invalid-input', t`The function ${name} does not belong to that cluster.`, t`Omit the cluster.`)
  const nameOf = (typed: string | undefined): string | undefined => {
    const found = typed === undefined ? undefined : definitions.find(typed)
    return found?.ok ? found.value.name : typed
  }
  /** Runs and usage outlast their function, so a name is unknown only if nothing is found. */
  const orUnknown = <Row>(name: string | undefined, rows: Row[]): Result<Row[], 'not-found'> => {
    const found = name === undefined || rows.length > 0 ? null : definitions.find(name)
    return found?.ok === false ? found : ok(rows)
  }
  const resolveFailed =
    (state: 'queued' | 'closed') =>
    ({ name, eventId }: { name: string; eventId?: string }) =>
      withStore<readonly string[], 'not-found'>(() => {
        const found = definitions.find(name)
        if (!found.ok) return found
        const ids = functions.open().dispatcher.resolveFailed(found.value.name, eventId, state)
        if (ids.length > 0 || eventId === undefined) return ok(ids)
        return fail(
          'not-found',
          t`${found.value.name} has no failed event ${eventId}.`,
          bySurface('List them with `quorate function runs --failed`.', ''),
        )
      })
  return {
    'functions.list': () => ok(functions.state()),
    'functions.watch': (_input, sink) => {
      sink.push(functions.state())
      return ok(functions.changes.subscribe(() => sink.push(functions.state())))
    },
    'functions.add': async (requested, context) => {
      const added = await ports.add(requested, context)
      if (!added.ok) return added
      return ok(
        present(
          functions.state().functions.find(({ name }) => name === added.value.name),
          'it was added',
        ),
      )
    },
    'functions.remove': ({ name, server }) => {
      if (server === undefined) return definitions.remove(name)
      const forgotten = functions.vetoes.forget({ name, server })
      functions.reconcileVetoes()
      return forgotten
    },
    'functions.setSettings': ({ settings }) => {
      const saved = definitions.setSettings(settings)
      functions.refresh()
      return saved
    },
    'functions.call': ({ name, clusterId, input: text, causedBy }, { caller }) =>
      withStore<{ eventId: string }, 'not-found' | 'invalid-input' | 'standby' | 'loop' | 'backlog-full'>(() => {
        const [found, input, cluster] = [definitions.find(name), parseInput(text), ports.cluster(clusterId ?? '')]
        // The hint would name functions to a caller that may not list them.
        if (!found.ok)
          return caller.access === 'admin' && !caller.clusters
            ? found
            : fail('not-found', textOf(found.error, 'message'))
        if (!input.ok) return input
        const definition = found.value
        if (!isEnabled(definition)) return disabled(definition.name)
        if (!definition.on.includes('http'))
          return fail(
            'invalid-input',
            t`${definition.name} cannot be called.`,
            t`Only a function with the http trigger can be called.`,
          )
        if (clusterId !== null && (cluster === null || !definitions.covers(definition, clusterId)))
          return notOfCluster(definition.name)
        if (!functions.holdsLease()) return STANDBY
        const { dispatcher } = functions.open()
        // A run that does not name itself is known by the token that it was granted.
        const causes = dispatcher
          .active()
          .filter(({ id, secrets }) =>
            causedBy === undefined ? secrets.some((each) => ports.holderOf(each) === caller.name) : id === causedBy,
          )
        const depth = Math.max(0, ...causes.map(({ delivery }) => delivery.depth + 1))
        const data = { caller: caller.name, input: input.value, leader: occurrences.leader(clusterId) }
        const envelope = toEnvelope({ trigger: 'http', cluster, atMs: ports.nowMs(), data })
        if (dispatcher.isFull(definition.name)) return fail('backlog-full', BACKLOG_FULL, t`Try again later.`)
        const [refusal = null] = dispatcher.enqueue(envelope, [{ definition, depth }])
        return refusal === null
          ? ok({ eventId: envelope.event.id })
          : fail('loop', LOOP, t`Check the calls that the function makes.`)
      }),
    'functions.test': ({ name, ...request }, { signal }) =>
      withStore<RunDetail, 'not-found' | 'invalid-input' | 'standby'>(async () => {
        const found = definitions.find(name)
        if (!found.ok) return found
        if (!isEnabled(found.value)) return disabled(found.value.name)
        if (request.clusterId !== null && !definitions.covers(found.value, request.clusterId))
          return notOfCluster(found.value.name)
        if (!functions.holdsLease()) return STANDBY
        const { store, dispatcher } = functions.open()
        const envelope = testEvent(found.value, functions.clustersOf(found.value), request, {
          ...ports,
          store,
          occurrences,
        })
        if (!envelope.ok) return envelope
        const { id } = await dispatcher.runNow(found.value, envelope.value, signal)
        return ok(present(store.run(id), 'it was recorded'))
      }),
    'functions.retry': resolveFailed('queued'),
    'functions.dismiss': resolveFailed('closed'),
    'functions.runs': ({ name, incidentId, ...filter }) =>
      withStore(() => {
        const found = incidentId === undefined ? null : ports.incident(incidentId)
        if (found?.ok === false) return found
        const incident = found && { id: found.value.id, alertIds: found.value.alertIds, events: eventsOf(found.value) }
        return orUnknown(
          name,
          functions.openIfUsed()?.store.runs({ ...filter, name: nameOf(name), ...(incident && { incident }) }) ?? [],
        )
      }),
    'functions.run': ({ runId }) =>
      withStore(() => {
        const run = functions.openIfUsed()?.store.run(runId)
        return run
          ? ok(run)
          : fail('not-found', t`There is no run ${runId}.`, bySurface('List them with `quorate function runs`.', ''))
      }),
    'functions.usage': ({ name, days }) =>
      withStore(() => {
        const all = functions.usage(dayOf(ports.nowMs() - (days - 1) * UNIT_MS.d))
        return orUnknown(
          name,
          all.filter((each) => name === undefined || each.function === nameOf(name)),
        )
      }),
  }
}
