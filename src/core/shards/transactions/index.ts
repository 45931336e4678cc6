export { parseTransaction, REQUEST_CHARACTERS_MAX } from './parse'
