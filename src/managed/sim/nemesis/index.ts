export { Nemesis } from './nemesis'
export { faultInWords } from './describe'
