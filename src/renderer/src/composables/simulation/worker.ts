/** The simulator's worker, used by the Simulator and Theory pages. */
import type { ToSimulator } from './messages'
import { SimulatorServer } from './simulator-server'
import { handleTrialsCall, Trials, type TrialsCall } from './trials'

const server = new SimulatorServer({
  publish: (message) => {
    self.postMessage(message)
  },
  nowMs: () => performance.now(),
  // Requests received meanwhile are queued ahead of this task.
  defer: (run) => {
    setTimeout(run, 0)
  },
})

const trials = new Trials(() => performance.now())

self.addEventListener('message', ({ data }: MessageEvent<ToSimulator | TrialsCall>) => {
  if ('method' in data) self.postMessage(handleTrialsCall(trials, data))
  else server.receive(data)
})
