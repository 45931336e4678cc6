/**
 * The redactor, which all text from a member or a host passes before it is stored or shown. Of commands, statements and
 * documents it keeps only what it knows to be harmless. In prose it finds those, and named secrets.
 *
 * The input may be truncated, so an open quote runs to the end. Callers bound it with `truncate`, and never cut off the
 * start of a line. Text may pass more than once.
 */
export { COMMAND_WORDS, redactCommand } from './command'
export { isCustomSetting, isPlaceholder } from './custom-settings'
export { isShapeOfDocument, redactDocument, shapeOfDocument } from './document'
export { redactMessage, redactName } from './message'
export { redactAttributes, redactFields } from './record'
export { redactSecrets } from './secrets'
export { CONNINFO_KEYWORD, redactParameter, redactSetting } from './setting'
export { redactStatement, type Quoting } from './statement'
export { truncate } from './truncate'
