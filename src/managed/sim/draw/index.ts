export { drawPlan } from './plan'
