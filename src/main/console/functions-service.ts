/** Composes the functions domain from the recorder, the hosts and the data directory. */
import { storedFunctionsSchema } from '../../contract/functions'
import type { Recorder } from './clusters'
import type { DataDirectory, OpenDocument } from './platform/data-directory'
import { FUNCTIONS_FILE } from './platform/data-directory/format'
import { Functions, type FunctionsPorts } from './functions'
import { functionHandlers, type HandlerPorts } from './functions/handlers'
import { runsForCommand, type ConsoleOptions } from './options'
import type { Registry } from './clusters/registry'
import type { Notices } from './platform/system'

export interface FunctionsDependencies
  extends
    Pick<FunctionsPorts, 'ha' | 'network' | 'viewOf' | 'primaryOf' | 'pollIntervalMs'>,
    Pick<HandlerPorts, 'holderOf'> {
  readonly options: ConsoleOptions
  readonly directory: DataDirectory
  readonly document: OpenDocument
  readonly registry: Registry
  readonly recorder: Recorder
  readonly notices: Notices
}

export function openFunctions({
  options,
  directory,
  document,
  registry,
  recorder,
  notices,
  ...ports
}: FunctionsDependencies) {
  const cluster: FunctionsPorts['cluster'] = (clusterId) => registry.get(clusterId)
  const functions = new Functions({
    ...options,
    ...ports,
    stored: document('functions.json', storedFunctionsSchema, { functions: [] }),
    file: directory.isReadOnly ? null : directory.file(FUNCTIONS_FILE),
    runsForCommand: runsForCommand(options.mode),
    clusters: () => registry.list(),
    cluster,
    detached: registry.former,
    setIssue: (code, issue, key = code) => {
      recorder.health.setConsoleIssue(code, issue, key)
      // The window shows alerts by cluster, and these have none.
      if (issue === null) notices.withdraw(key)
      else notices.raise(key, issue.severity, issue.sentence.key, issue.sentence.parameters)
    },
    onSetAside: (file) => notices.raise('functions-set-aside', 'warning', 'notice.file-set-aside', { file }),
  })
  recorder.subscribe(functions.onHappening)
  const handlers = functionHandlers(functions, {
    nowMs: options.nowMs,
    holderOf: ports.holderOf,
    pollIntervalMs: ports.pollIntervalMs,
    cluster,
    past: recorder.past,
    incident: (id) => recorder.incidents.find(id),
    recorded: ({ limit, beforeId, ...wanted }) =>
      recorder.events({ ...wanted, nodeIds: [], severities: [], text: '', fromMs: null, toMs: null }, limit, beforeId),
  })
  return { functions, handlers }
}
