/** The worker in which the simulator runs, for its own page and for the page Theory. */
import type { ToSimulator } from './messages'
import { Pursuit } from './pursuit'
import { answerOf, Trials, type TrialsCall } from './trials'

const pursuit = new Pursuit({
  tell: (message) => {
    self.postMessage(message)
  },
  nowMs: () => performance.now(),
  // Requests that came meanwhile are tasks that stand before it.
  later: (run) => {
    setTimeout(run, 0)
  },
})

const trials = new Trials(() => performance.now())

self.addEventListener('message', ({ data }: MessageEvent<ToSimulator | TrialsCall>) => {
  if ('method' in data) self.postMessage(answerOf(trials, data))
  else pursuit.receive(data)
})
