/** Exports incidents as files, and replays such files. No other module learns of an open recording. */
import path from 'node:path'
import { RECORDING_EXTENSION, type recordingsContract, type TimedPatch } from '#contract/recordings'
import { fail, ok, t, TextError } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { AlertingModule } from '../alerting/module'
import type { ClustersModule } from '../clusters/module'
import type { DiagnosisModule } from '../diagnosis/module'
import type { HostsModule } from '../hosts/module'
import type { Module } from '../module'
import type { OperationsModule } from '../operations/module'
import type { PlatformModule } from '../platform/module'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { Library, readOwnFile } from './library'

/** A former primary's host that does not respond must not fail the export. */
const LOST_COMMITS_TIMEOUT_MS = 15_000

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly diagnosis: DiagnosisModule
  readonly alerting: AlertingModule
}
type RecordingHandlers = Handlers<typeof recordingsContract>

export class RecordingsModule implements Module {
  readonly library: Library
  readonly #modules: Needs
  /** Exports run one at a time, which bounds their memory. */
  #lastExport: Promise<unknown> = Promise.resolve()

  constructor(modules: Needs) {
    const { directory, options } = modules.platform
    this.#modules = modules
    this.library = new Library(directory.file('recordings'), options)
  }

  handlers(): RecordingHandlers {
    const { library } = this
    const shipped = path.join(this.#modules.platform.options.programs, '../../resources/recordings')
    return {
      'incidents.export': (input, context) => {
        const exported = this.#lastExport.then(() => this.#export(input, context))
        this.#lastExport = Promise.allSettled([exported]).then(() => null)
        return exported
      },
      'recordings.open': ({ name, content }) => library.open(Buffer.from(content, 'base64'), { name }),
      'recordings.openShipped': async ({ name }) => {
        const file = await readOwnFile(path.join(shipped, name + RECORDING_EXTENSION))
        return file.ok ? library.open(file.value, { name, shipped: name }) : file
      },
      'recordings.close': ({ recordingId }) => library.close(recordingId),
      'recordings.closeShipped': ({ name }) =>
        library.close(library.list().find((each) => each.shipped === name)?.id ?? ''),
      'recordings.list': () => ok(library.list()),
      'recordings.incidents': async ({ recordingId }) => {
        const replay = await library.replay(recordingId)
        return replay.ok ? replay.value.call<TimedPatch[][]>({ name: 'recordings.incidents' }) : replay
      },
      'recordings.watch': (_input, sink) => {
        sink.push(library.list())
        return ok(library.changes.subscribe((list) => sink.push(list)))
      },
    }
  }

  close(): void {
    this.library.unloadAll()
  }

  readonly #export: RecordingHandlers['incidents.export'] = async (input, context) => {
    const { platform, clusters, hosts, operations, diagnosis, alerting } = this.#modules
    const { history } = clusters.recorder
    if (history === null)
      return fail('unavailable', t`No history is being recorded.`, t`Check the console’s notices to find the cause.`)
    const { exportIncident } = await import('./export')
    try {
      const file = await exportIncident(input, context, {
        release: platform.options.version,
        history,
        incidents: alerting.incidents,
        evidenceOf: (incident) => diagnosis.causes.evidenceOf(incident),
        lostCommitsOf: async (incident) => {
          const listing = operations.operations.lostCommits(incident, undefined, context.signal)
          const listed = await withTimeoutOr(listing, LOST_COMMITS_TIMEOUT_MS, null)
          return listed?.ok ? listed.value : undefined
        },
        describe: clusters.describe,
        thresholds: clusters.thresholds,
        runsOf: (clusterId) => operations.operations.runsOf(clusterId),
        hostsOf: (clusterId) => [
          ...hosts.used.statusesFor(clusterId).map(({ name }) => name),
          ...hosts.members
            .inCluster(clusterId)
            .flatMap(({ service }) => [service.host, hosts.members.placeAt(service).name]),
        ],
      })
      return file.ok ? ok({ content: file.value.toString('base64') }) : file
    } catch (error) {
      if (error instanceof TextError) return fail('unavailable', error.text)
      throw error
    }
  }
}
