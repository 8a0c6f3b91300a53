/** The signals about values with types (level 3) that peers of 0.1.0 expect. A new capability goes into the hello. */
import { encodeValue } from '@quorate/core';

/** Clients number their requests from here on, because a replica of 0.1.0 sends no types in answer to a lower number. */
export const firstRequestWithTypes = 2 ** 52;

/** As the queries of a read, this asks the leader whether commands may hold types. */
export const typesQuestion = encodeValue('types');
