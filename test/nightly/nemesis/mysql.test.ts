import { nemesis, SUBJECTS } from '../../bed/nemesis'

nemesis('mysql', SUBJECTS.mysql, SUBJECTS.mysqlGroup)
