/** A whole console, for a recording or a replay. */
import { mkdtempSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import type { ConsoleContract } from '#contract/console'
import type { CallName, InputOf, OutputOf } from '#contract/define'
import type { Incident } from '#contract/incidents'
import { fail, present } from '#core/base'
import { localCaller } from '#console/access'
import { createConsole } from '#console/service'
import { resolveConfig, type Config } from '#main/config'
import { PASSWORD_FILE, type Setup } from './tape'

const CONTEXT = { signal: new AbortController().signal, caller: localCaller('window') }

/** Returns a new folder for `openConsole`. */
export function createHome(parent: string, password: string): string {
  const home = mkdtempSync(path.join(parent, 'quorate-tape-'))
  writeFileSync(path.join(home, PASSWORD_FILE), password, { mode: 0o600 })
  return home
}

function configOf(sections: Config['written'], home: string): Config {
  const { config, findings } = resolveConfig(sections, path.join(home, 'quorate.yaml'), {})
  return present(config, `the setup is valid: ${JSON.stringify(findings)}`)
}

export type TapeConsole = Awaited<ReturnType<typeof openConsole>>
export type Snapshot = Awaited<ReturnType<TapeConsole['snapshot']>>

export async function openConsole(setup: Setup, home: string, onError: (text: string) => void) {
  const ignore = (): void => undefined
  const notifications: string[] = []
  const created = await createConsole({
    dataDirectory: path.join(home, 'data'),
    version: '0.0.0-test',
    transport: 'loopback',
    forkAgent: async () => fail('unavailable', 'A tape has no managed cluster.'),
    programs: home,
    secrets: { seal: async (text) => text, unseal: async (text) => text },
    nativeBinding: null,
    firstCluster: false,
    log: { info: ignore, warn: ignore, error: onError },
    nowMs: Date.now,
    notify: ({ body }) => void notifications.push(body),
    ...('clusters' in setup && { config: configOf(setup, home) }),
  })
  if (!created.ok) throw new Error(created.error.message)
  const service = created.value

  async function call<Name extends CallName<ConsoleContract>>(
    name: Name,
    input: InputOf<ConsoleContract[Name]>,
  ): Promise<OutputOf<ConsoleContract[Name]>> {
    const result = await service.handlers[name](input, CONTEXT)
    if (!result.ok) throw new Error(`${name} failed: ${result.error.message}`)
    return result.value
  }

  // A broken cluster may refuse to be attached, which leaves the console without a summary.
  if ('target' in setup && (await call('clusters.list', {})).length === 0) {
    const { target, rules } = setup
    const attached = await service.handlers['engines.attach']({ name: 'db', target, allowDown: true }, CONTEXT)
    if (attached.ok) for (const rule of rules) await call('health.setRule', { clusterId: attached.value.id, ...rule })
  }
  const clusters = await call('clusters.list', {})
  const clusterId = clusters.find(({ name }) => name === 'db')?.id
  return {
    service,
    clusters,
    clusterId,
    call,
    notifications,
    snapshot: async () => ({
      atMs: Date.now(),
      summary: clusterId === undefined ? null : (await call('clusters.view', { clusterId })).derivation,
      alerts: await call('health.list', { clusterId: null, resolvedSinceMs: 0, limit: 100 }),
      incidents: (await call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 100 })).toReversed(),
    }),
  }
}

/** Starting a cluster leaves traces too, which a console may reconstruct. */
export const incidentsSince = ({ incidents }: Snapshot, fromMs: number): Incident[] =>
  incidents.filter(({ untilMs }) => (untilMs ?? Infinity) >= fromMs)

export const failedLoginsIn = ({ summary }: Snapshot) =>
  summary?.sentence.rest?.find(({ key }) => key === 'clients.logins-failing')

/** What a replay must have in common with its live run. */
export const conclusionsOf = (snapshot: Snapshot, faultMs: number): string[] =>
  incidentsSince(snapshot, faultMs).map(
    ({ judgement: { severity, cause, nextStep } }) =>
      `${severity}, ${cause?.kind ?? 'no cause'}, ${nextStep?.code ?? 'no step'}`,
  )
