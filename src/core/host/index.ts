export { figuresOf, shareOf, type HostFigures, type Space } from './figures'
export { frameReader, type Frame } from './frames'
export { hostScript } from './script'
export type { MemberHostState, Volume } from './member-state'
