export {
  consoleEvent,
  faultEvent,
  GAP_EVENT_MIN_MS,
  lossEvents,
  nodeExitEvent,
  operationEvents,
  type NewEvent,
} from './events'
export { Recorder } from './recorder'
