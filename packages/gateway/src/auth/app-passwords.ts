import { create } from "@bufbuild/protobuf";
import { HoldfastError, toHex } from "@holdfast/base";
import {
  CreateAppPasswordSchema,
  EndAppPasswordSchema,
  ListAppPasswordsRequestSchema,
  type AppPassword,
} from "@holdfast/proto/master/v1/app_passwords";
import type { Random } from "@holdfast/runtime";
import { actorOf, onBehalfOf } from "../fs/requester.ts";
import type { Caller } from "../fs/caller.ts";
import type { Masters, RequestScope } from "../fs/ports.ts";
import type { SessionCache } from "./session-cache.ts";
import { appPasswordSha256, newAppPassword } from "./token.ts";

/** What a new app password may be used for. */
export interface AppPasswordRequest {
  readonly name: string;
  readonly isReadOnly: boolean;
  /** Default false. */
  readonly mayDeletePermanently?: boolean;
  /** Default false. Needs `mayDeletePermanently`. */
  readonly bypassesTrash?: boolean;
  /** The only folder that it gives access to; 0 = all files. */
  readonly folderId: bigint;
  /** 0 = no limit. */
  readonly lifetimeMs: bigint;
}

/** An app password for all files, without an end. */
interface DevicePassword {
  readonly name: string;
  readonly mayDeletePermanently: boolean;
  readonly tokenSha256: Uint8Array;
}

/** An app password in its owner's list. */
export interface OwnAppPassword {
  readonly appPasswordId: string;
  readonly appPassword: AppPassword;
}

/** Passwords for programs, which gives each its own access to files: limited, and ended without touching the others. */
export interface AppPasswords {
  /**
   * Returns the password, which is not stored anywhere. Errors: invalidArgument, nameTaken, notFound (folder),
   * precondition (100 exist).
   */
  create(caller: Caller, request: AppPasswordRequest, scope: RequestScope): Promise<string>;
  /** The same for a password that is given. Returns its name, which gets a number if it is taken. */
  addDevice(caller: Caller, device: DevicePassword, scope: RequestScope): Promise<string>;
  /** The name, with a number if it is taken. */
  freeName(caller: Caller, wanted: string, scope: RequestScope): Promise<string>;
  /** Newest first, with S3 keys and expired ones. */
  list(caller: Caller, scope: RequestScope): Promise<readonly OwnAppPassword[]>;
  /** It gives no access any more, at any gateway. Errors: notFound. */
  end(caller: Caller, appPasswordId: string, scope: RequestScope): Promise<void>;
  /** Ends the one with which the caller has signed in, whatever its limits are. Errors: notFound. */
  endOwn(caller: Caller, scope: RequestScope): Promise<void>;
}

const idBytes = 8;

/** Implements `AppPasswords` with the masters' services. */
export function createAppPasswords(deps: {
  readonly masters: Masters;
  readonly cache: SessionCache;
  readonly random: Random;
}): AppPasswords {
  const { masters, cache, random } = deps;
  const list: AppPasswords["list"] = async ({ userId }, scope) => {
    const { appPasswords } = await masters.queries.listAppPasswords(
      create(ListAppPasswordsRequestSchema, { userId }),
      scope,
    );
    return appPasswords.map((appPassword) => ({
      appPasswordId: toHex(appPassword.tokenSha256.subarray(0, idBytes)),
      appPassword,
    }));
  };
  const freeName: AppPasswords["freeName"] = async (caller, wanted, scope) => {
    const taken = new Set((await list(caller, scope)).map(({ appPassword }) => appPassword.name));
    let name = wanted;
    for (let number = 2; taken.has(name); number++) name = `${wanted} ${number}`;
    return name;
  };
  return {
    list,
    freeName,

    async create(caller, request, scope) {
      const password = newAppPassword(random);
      const value = create(CreateAppPasswordSchema, {
        ...request,
        userId: caller.userId,
        tokenSha256: appPasswordSha256(password),
      });
      await masters.execute({ case: "createAppPassword", value }, onBehalfOf(caller, scope));
      return password;
    },

    async addDevice(caller, device, scope) {
      const name = await freeName(caller, device.name, scope);
      const value = create(CreateAppPasswordSchema, { ...device, name, userId: caller.userId });
      await masters.execute({ case: "createAppPassword", value }, onBehalfOf(caller, scope));
      return name;
    },

    async endOwn(caller, scope) {
      const { tokenSha256, userId } = caller;
      const value = create(EndAppPasswordSchema, { tokenSha256, userId });
      // The gateway's own command: an app password for one folder may not change accounts.
      await masters.execute({ case: "endAppPassword", value }, { ...scope, actor: actorOf(caller) });
      cache.drop(tokenSha256);
    },

    async end(caller, appPasswordId, scope) {
      const found = (await list(caller, scope)).find((own) => own.appPasswordId === appPasswordId);
      if (found === undefined)
        throw new HoldfastError("notFound", "There is no such app password or S3 key. It may have been ended already.");
      const { tokenSha256: hash } = found.appPassword;
      const value = create(EndAppPasswordSchema, { tokenSha256: hash, userId: caller.userId });
      await masters.execute({ case: "endAppPassword", value }, onBehalfOf(caller, scope));
      cache.drop(hash);
    },
  };
}
