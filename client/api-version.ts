// The API version that the client reports. Servers count requests by it.

export const API_VERSION = '3.7';
