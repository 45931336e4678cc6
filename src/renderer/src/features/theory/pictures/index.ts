import type { Component } from 'vue'
import type { Picture } from '#managed/theory'
import Anomalies from './Anomalies.vue'
import Commit from './Commit.vue'
import Burst from './Burst.vue'
import Delays from './Delays.vue'
import Edge from './Edge.vue'
import Epochs from './Epochs.vue'
import Logs from './Logs.vue'
import Mesh from './Mesh.vue'
import NoisyDay from './NoisyDay.vue'
import Quantum from './Quantum.vue'
import Ring from './Ring.vue'
import Saga from './Saga.vue'
import Sheet from './Sheet.vue'
import MessageFlow from './MessageFlow.vue'

/** `topology` and `history` need no entry: every simulated side shows its cluster and its requests. */
export const PICTURES: Partial<Record<Picture, Component>> = {
  anomalies: Anomalies,
  commit: Commit,
  delays: Delays,
  edge: Edge,
  epochs: Epochs,
  logs: Logs,
  burst: Burst,
  mesh: Mesh,
  messages: MessageFlow,
  'noisy-day': NoisyDay,
  quantum: Quantum,
  ring: Ring,
  saga: Saga,
  sheet: Sheet,
}
