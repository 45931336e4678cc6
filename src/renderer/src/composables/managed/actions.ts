/** An action on a member's process. */
import type { ActiveFault, NodeProcessState } from '#contract/managed'

export type NodeAction = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume'
const ACTIONS: readonly string[] = [
  'kill',
  'stop',
  'start',
  'restart',
  'pause',
  'resume',
] satisfies readonly NodeAction[]
export const isNodeAction = (text: string): text is NodeAction => ACTIONS.includes(text)
/** Returns whether an action terminates the process, and is therefore shown as dangerous. */
export const isDestructive = (action: NodeAction): boolean => action === 'kill' || action === 'stop'

/** Returns the actions available in a process state, least disruptive first. */
export function actionsFor(state: NodeProcessState): readonly NodeAction[] {
  switch (state) {
    case 'unknown':
    case 'running':
      return ['pause', 'restart', 'stop', 'kill']
    case 'paused':
      return ['resume', 'kill']
    case 'starting':
      return ['stop', 'kill']
    case 'stopped':
    case 'killed':
    case 'failed':
    case 'damaged':
      return ['start']
  }
}

/** Returns the directed links that are cut, as "from>to". */
export function cutLinks(faults: readonly ActiveFault[]): ReadonlySet<string> {
  const cut = new Set<string>()
  for (const { fault } of faults) {
    if (fault.kind !== 'link' || !fault.cut) continue
    cut.add(`${fault.from}>${fault.to}`)
    if (fault.bothWays) cut.add(`${fault.to}>${fault.from}`)
  }
  return cut
}
