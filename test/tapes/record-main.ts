/**
 * Runs a console under the recorder. The first line of standard input has the setup and the password. Each further line
 * is a cue, which it confirms with a line of output. The last confirmation is the recording.
 */
import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { createInterface } from 'node:readline'
import { socketsScript } from '#console/diagnosis/causes/sockets'
import { splitEndpoint } from '#console/engines/connection/transport'
import { sleep, waitUntil } from '#console/platform/time/wait'
import { connectDeck } from './adapters'
import { conclusionsOf, createHome, openConsole } from './console'
import { setupOf } from './modes'
import { Recorder } from './recorder'
import type { Cue } from './tape'

const VISIT_MS = 15_000
const SURVEY_TIMEOUT_MS = 30_000
const UNTIL_HEALTHY = { timeoutMs: 90_000, intervalMs: 500 }

const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]()
const { setup, password } = JSON.parse((await input.next()).value)
const home = createHome(tmpdir(), password)
process.on('exit', () => rmSync(home, { recursive: true, force: true }))
const recorder = new Recorder()
connectDeck(recorder)
const watcher = await openConsole(setup, home, console.error)
const { clusters, engines, hosts } = watcher.service['modules']
// A replay may poll at any time, so no cluster may become quiet.
clusters.cadence.demands.push(() => true)

/** Reads what only an incident needs, since a later release may open one where this one does not. */
async function survey(clusterId: string): Promise<void> {
  const members = clusters.placements.membersOf(clusterId)
  const sockets = socketsScript(members.map(({ endpoint }) => splitEndpoint(endpoint).port))
  const format = (await engines.engineOf(clusterId)?.loadLogs?.())?.LOGS
  const signal = AbortSignal.timeout(SURVEY_TIMEOUT_MS)
  const reads = members.flatMap(({ id: nodeId }) => {
    const service = hosts.members.serviceOf(clusterId, nodeId)
    const serveLog = async (control: unknown) => format?.serve?.(control, { sinceMs: 0, untilMs: Date.now() })
    return [
      watcher.call('sessions.read', { clusterId, nodeId }),
      engines.inspect(clusterId, nodeId, signal, serveLog),
      service &&
        hosts.members
          .state(clusterId, nodeId, signal)
          .then(() => hosts.members.read(service, sockets))
          .then(() => hosts.members.read(service, 'date +%s.%N')),
    ]
  })
  await Promise.allSettled(reads)
}
const surveyAll = (): Promise<unknown> => Promise.all(watcher.clusters.map(({ id }) => survey(id)))

/** Records the requests of a first attach. */
async function visit(): Promise<void> {
  const visitor = await openConsole(setupOf('late', setup), createHome(home, password), console.error)
  await Promise.all([surveyAll(), sleep(VISIT_MS)])
  await visitor.service.stop()
}

const cues: Partial<Record<Cue, number>> = {}
let live: string[] = []
for await (const cue of input as AsyncIterable<Cue>) {
  if (cue === 'start') {
    const isHealthy = async (): Promise<boolean> => (await watcher.snapshot()).summary?.state === 'quorate'
    if (!(await waitUntil(isHealthy, UNTIL_HEALTHY))) throw new Error('The cluster did not become healthy.')
    await surveyAll()
  }
  cues[cue] = Date.now()
  if (cue === 'fault' || cue === 'injected' || cue === 'reopen') recorder.forgetScripts()
  if (cue === 'attach' || cue === 'reopen') void visit()
  if (cue === 'heal') live = conclusionsOf(await watcher.snapshot(), cues.fault ?? 0)
  console.log(JSON.stringify(cue === 'end' ? { cues, live, samples: recorder.finish() } : null))
}
process.exit()
