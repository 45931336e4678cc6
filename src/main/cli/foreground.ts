/** A console in this terminal, until it is told to stop. */
import type { Log } from '../../contract/ports'
import { connectToConsole } from '../console/command-socket'
import { nativeBinding } from '../installed'
import { attended, openHere } from './console-here'
import { EXIT } from './exit-codes'
import { failed, type Outcome } from './outcome'
import type { ServeRequest } from './program'
import { up, type UpRequest } from './sandbox'

export interface Terminal {
  readonly version: string
  readonly out: (text: string) => void
  readonly err: (text: string) => void
  /** Resolves when the person at the terminal, or whoever started the process, wants it to end. */
  readonly untilStopped: () => Promise<void>
}

const logTo = (terminal: Terminal): Log => ({
  info: () => undefined,
  warn: (text) => {
    terminal.err(`${text}\n`)
  },
  error: (text) => {
    terminal.err(`${text}\n`)
  },
})

export async function serveHere(request: ServeRequest, terminal: Terminal): Promise<Outcome> {
  const { dataDirectory, port, firstCluster } = request
  const { runServe } = await import('../serve')
  const started = await runServe({
    dataDirectory,
    port,
    firstCluster,
    version: terminal.version,
    log: logTo(terminal),
    nativeBinding: nativeBinding(),
  })
  if (!started.ok) return failed(started.error)
  terminal.out(started.value.greeting)
  await terminal.untilStopped()
  await started.value.stop()
  return { exitCode: EXIT.ok }
}

/**
 * Through the console that runs on the data directory; where there is none, one runs here for as long as the cluster
 * shall.
 */
export async function upHere(request: UpRequest, terminal: Terminal): Promise<Outcome> {
  const { dataDirectory, ...wanted } = request
  const running = await connectToConsole(dataDirectory)
  if (running !== null) {
    const { client, release } = attended({ client: running, release: () => Promise.resolve(running.close()) })
    const outcome = await up(client, wanted)
    await release()
    return outcome
  }
  const isElsewhere = wanted.hosts !== undefined
  const opened = await openHere({
    dataDirectory,
    onlyHosts: isElsewhere,
    log: logTo(terminal),
    notify: ({ title, body }) => {
      if (!isElsewhere) terminal.err(`${title}: ${body}\n`)
    },
  })
  if (!opened.ok) return failed(opened.error)
  const outcome = await up(opened.value.client, wanted)
  // With a node that failed it runs on all the same: what is wrong with it can be looked into. On other hosts it needs
  // no console.
  const mustStay = outcome.stdout !== undefined && !isElsewhere
  if (mustStay) {
    const command = `quorate observe ${JSON.stringify(wanted.name)} --data ${JSON.stringify(dataDirectory)}`
    terminal.out(`${outcome.stdout ?? ''}\nRuns until Ctrl-C. In another terminal: ${command}\n`)
    await terminal.untilStopped()
  }
  await opened.value.release()
  return mustStay ? { exitCode: outcome.exitCode } : outcome
}
