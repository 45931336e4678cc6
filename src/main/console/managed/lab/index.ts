export {
  BYZANTINE_FAULT_PREFIX,
  byzantineFaults,
  faultsWithout,
  NODE_FAULT_PREFIX,
  nodeFaults,
  type ActiveByzantineFault,
  type ActiveLinkFault,
} from './active-faults'
export { linkRulesFor, nodesInFault } from './link-rules'
export { LoadGenerator } from './load-generator'
