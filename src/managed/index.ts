/**
 * The wing's entry: what the rest of Quorate may know of its own clusters. It exports descriptions and limits, and no
 * protocol, runtime or simulator. Only the wing's module, commands and pages import from behind it.
 */
export {
  LEVELS,
  MEMBER_KINDS,
  type Control,
  type ControlOutcome,
  type Level,
  type MemberKind,
  type Operation,
  type OptionDescription,
  type OptionValue,
  type ProtocolDescription,
  type ProtocolName,
} from './core/machine'
export {
  changedOptions,
  checkShape,
  countsMembers,
  levelsOf,
  OPTION_NAMES,
  optionNames,
  optionOf,
  OPTIONS,
  optionsOf,
  PROTOCOL_NAMES,
  PROTOCOLS,
  supported,
  toleratedBy,
  witnessesMax,
  type OptionChange,
  type OptionName,
  type ProtocolOptions,
} from './core/protocols'
export { CONFIGURATION_GROUP, GROUPS_MAX, REPLICAS, REQUEST_CHARACTERS_MAX } from './core/shards'
