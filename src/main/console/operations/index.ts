export { Runner, type Step, type Watch, type Work } from './runner'
