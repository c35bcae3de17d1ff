import { appPath } from "../../lib/base-path.ts";

/** The key in `localStorage` of the session with which the app starts if the server cannot be reached. */
export const sessionKey = `holdfast.session.${appPath}`;
/** This key is present from the moment the user signs out until the server has ended the session. */
export const signOutKey = `holdfast.signOut.${appPath}`;
