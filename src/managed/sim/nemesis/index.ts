export { Nemesis } from './nemesis'
export { describeFault } from './describe'
