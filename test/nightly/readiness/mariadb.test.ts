import { mariadb } from '../../bed'
import { prove } from './experiment'
import { experimentOn } from './mysql-support'

prove(experimentOn(mariadb))
