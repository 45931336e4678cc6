export { createNotices, type Notices } from './notices'
export { createSettings, type SettingsStore } from './settings'
export { Updates } from './updates'
export { holdYoungHeap } from './young-heap'
