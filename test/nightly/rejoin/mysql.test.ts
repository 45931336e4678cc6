import { REPAIRABLE } from '../../bed/engines/repairable'
import { describeRejoin } from './binary-logs'

describeRejoin(REPAIRABLE.mysql)
