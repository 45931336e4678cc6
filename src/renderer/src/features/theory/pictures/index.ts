import type { Component } from 'vue'
import type { Picture } from '../../../../../theory'
import Delays from './Delays.vue'
import Epochs from './Epochs.vue'
import Logs from './Logs.vue'
import Sheet from './Sheet.vue'
import Waves from './Waves.vue'

/** `topology` and `history` need no entry: every simulated side shows its cluster and its requests. */
export const PICTURES: Partial<Record<Picture, Component>> = {
  delays: Delays,
  epochs: Epochs,
  logs: Logs,
  messages: Waves,
  sheet: Sheet,
}
